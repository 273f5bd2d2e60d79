package org.quorate.ha.lrm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** A guest runs without a watchdog only if the master is known to keep it frozen. */
class FrozenGuestsTest {
  private static final Disarm DISARMING = new Disarm(Disarm.Mode.IGNORE, Disarm.Phase.DISARMING);
  private static final ShutdownRequest RESTART =
      new ShutdownRequest(ShutdownRequest.Kind.RESTART_DAEMON, ShutdownRequest.Policy.CONDITIONAL);

  private final OneRound input = new OneRound();
  private LrmMemory memory = LrmMemory.initial();
  private ServiceId guest = ServiceId.parse("vm:100");
  private boolean runs = true;
  private boolean inherited;
  private NodeName recordedHome = OneRound.ONE;

  @ParameterizedTest
  @CsvSource({"vm:100,true", "vm:100,false", "ct:100,true", "ct:100,false"})
  void aSecondRestartWaitsUntilTheMasterHasAnsweredTheFirst(String service, boolean connected) {
    reportActiveAfterARestart(service);
    input.shutdown = RESTART;
    input.quorate = connected;
    keepsTheWatchdog(ServiceState.FREEZE);

    input.quorate = true;
    keepsTheWatchdog(ServiceState.FREEZE);
    keepsTheWatchdog(ServiceState.STARTED);
    assertThat(memory.mode()).isEqualTo(LrmMode.RESTART);
    assertThat(round(ServiceState.FREEZE))
        .contains(new LrmCommand.CloseWatchdog(), new LrmCommand.Exit());
  }

  @ParameterizedTest
  @ValueSource(strings = {"vm:100", "ct:100"})
  void maintenanceWaitsForThatAnswerToo(String service) {
    reportActiveAfterARestart(service);
    input.maintenance = true;
    keepsTheWatchdog(ServiceState.FREEZE);
    keepsTheWatchdog(ServiceState.STARTED);
    assertThat(memory.mode()).isEqualTo(LrmMode.MAINTENANCE);
  }

  @ParameterizedTest
  @CsvSource({"vm:100,FREEZE", "ct:100,FREEZE", "vm:100,STOPPED", "ct:100,STOPPED"})
  void aNodeThatIsCutOffKeepsItsWatchdogUntilItsGuestHasEnded(String service, ServiceState last) {
    guest = ServiceId.parse(service);
    keepsTheWatchdog(ServiceState.STARTED);
    input.shutdown = RESTART;
    keepsTheWatchdog(ServiceState.STARTED);
    input.quorate = false;
    keepsTheWatchdog(last);

    runs = false;
    assertThat(round(last)).contains(new LrmCommand.CloseWatchdog(), new LrmCommand.Exit());
  }

  @ParameterizedTest
  @ValueSource(strings = {"vm:100", "ct:100"})
  void aFrozenGuestMayRunWhileTheFilesAreUnreadable(String service) {
    reportActiveAfterARestart(service);
    input.shutdown = RESTART;
    input.quorate = false;
    input.readable = false;
    keepsTheWatchdog(ServiceState.FREEZE);
  }

  @ParameterizedTest
  @CsvSource({"STOPPED,true", "REQUEST_START,true", "STOPPED,false", "REQUEST_START,false"})
  void aGuestThatRunsWithoutAnOrderIsProtectedDuringARestartOrMaintenance(
      ServiceState state, boolean restart) {
    keepsTheWatchdog(state);
    input.shutdown = restart ? RESTART : null;
    input.maintenance = !restart;
    keepsTheWatchdog(state);
    runs = false;
    assertThat(round(state)).contains(new LrmCommand.CloseWatchdog());
  }

  @Test
  void theSuccessorOfAKilledDaemonDoesNotTrustAnOldFreeze() {
    inherited = true;
    input.shutdown = RESTART;
    keepsTheWatchdog(ServiceState.FREEZE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestartDuringTheDisarmingEndsWithTheWatchdogClosed(boolean afterACrash) {
    if (!afterACrash) {
      keepsTheWatchdog(ServiceState.STARTED);
      input.shutdown = RESTART;
      keepsTheWatchdog(ServiceState.STARTED);
    }
    inherited = afterACrash;
    input.shutdown = RESTART;
    input.disarm = DISARMING;
    keepsTheWatchdog(ServiceState.STARTED);

    inherited = false;
    input.toldUnguarded = true;
    assertThat(round(ServiceState.STARTED)).contains(new LrmCommand.CloseWatchdog());
    assertThat(round(ServiceState.STARTED)).contains(new LrmCommand.Exit());
  }

  @Test
  void aGuestThatWasMovedHereManuallyPostponesTheRestartToo() {
    recordedHome = OneRound.TWO;
    inherited = true;
    input.shutdown = RESTART;
    input.disarm = DISARMING;
    keepsTheWatchdog(ServiceState.STARTED);
    inherited = false;
    input.toldUnguarded = true;
    assertThat(round(ServiceState.STARTED)).contains(new LrmCommand.CloseWatchdog());
    assertThat(round(ServiceState.STARTED)).contains(new LrmCommand.Exit());
  }

  @Test
  void aNodeWithoutRunningGuestsDoesNotWaitForTheDisarming() {
    keepsTheWatchdog(ServiceState.STARTED);
    runs = false;
    input.disarm = DISARMING;
    input.shutdown = RESTART;
    assertThat(round(ServiceState.STOPPED))
        .contains(new LrmCommand.CloseWatchdog(), new LrmCommand.Exit());
  }

  private void reportActiveAfterARestart(String service) {
    guest = ServiceId.parse(service);
    keepsTheWatchdog(ServiceState.FREEZE);
    assertThat(memory.mode()).isEqualTo(LrmMode.ACTIVE);
  }

  private void keepsTheWatchdog(ServiceState state) {
    for (int repeat = 0; repeat < 3; repeat++) {
      assertThat(round(state)).doesNotContain(new LrmCommand.CloseWatchdog());
      assertThat(memory.watchdogOpen()).isTrue();
    }
  }

  private List<LrmCommand> round(ServiceState state) {
    input.records = Map.of(guest, ServiceRecord.of(state, recordedHome, state.text()));
    input.running = input.readable && runs ? Set.of(guest) : Set.of();
    input.leftLock = inherited && !memory.watchdogOpen();
    var done = input.after(memory);
    memory = done.memory();
    return done.commands();
  }
}
