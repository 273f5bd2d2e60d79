package org.quorate.ha.lrm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.ha.LockName;
import org.quorate.ha.Step;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/** A guest runs without a watchdog only if the master is known to keep it frozen. */
class FrozenGuestsTest {
  private static final NodeName SELF = new NodeName("node2");
  private static final ShutdownRequest RESTART =
      new ShutdownRequest(ShutdownRequest.Kind.RESTART_DAEMON, ShutdownRequest.Policy.CONDITIONAL);

  private LrmMemory memory = LrmMemory.initial();
  private ServiceId guest = ServiceId.parse("vm:100");
  private boolean runs = true;
  private boolean quorate = true;
  private boolean readable = true;
  private boolean restarts;
  private boolean inherited;
  private boolean disarming;
  private boolean toldUnguarded;
  private boolean maintenance;

  @ParameterizedTest
  @CsvSource({"vm:100,true", "vm:100,false", "ct:100,true", "ct:100,false"})
  void aSecondRestartWaitsUntilTheMasterHasAnsweredTheFirst(String service, boolean connected) {
    reportActiveAfterARestart(service);
    restarts = true;
    quorate = connected;
    keepsTheWatchdog(ServiceState.FREEZE);

    quorate = true;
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
    maintenance = true;
    keepsTheWatchdog(ServiceState.FREEZE);
    keepsTheWatchdog(ServiceState.STARTED);
    assertThat(memory.mode()).isEqualTo(LrmMode.MAINTENANCE);
  }

  @ParameterizedTest
  @CsvSource({"vm:100,FREEZE", "ct:100,FREEZE", "vm:100,STOPPED", "ct:100,STOPPED"})
  void aNodeThatIsCutOffKeepsItsWatchdogUntilItsGuestHasEnded(String service, ServiceState last) {
    guest = ServiceId.parse(service);
    keepsTheWatchdog(ServiceState.STARTED);
    restarts = true;
    keepsTheWatchdog(ServiceState.STARTED);
    quorate = false;
    keepsTheWatchdog(last);

    runs = false;
    assertThat(round(last)).contains(new LrmCommand.CloseWatchdog(), new LrmCommand.Exit());
  }

  @ParameterizedTest
  @ValueSource(strings = {"vm:100", "ct:100"})
  void aFrozenGuestMayRunWhileTheFilesAreUnreadable(String service) {
    reportActiveAfterARestart(service);
    restarts = true;
    quorate = false;
    readable = false;
    keepsTheWatchdog(ServiceState.FREEZE);
  }

  @ParameterizedTest
  @CsvSource({"STOPPED,true", "REQUEST_START,true", "STOPPED,false", "REQUEST_START,false"})
  void aGuestThatRunsWithoutAnOrderIsProtectedDuringARestartOrMaintenance(
      ServiceState state, boolean restart) {
    keepsTheWatchdog(state);
    restarts = restart;
    maintenance = !restart;
    keepsTheWatchdog(state);
    runs = false;
    assertThat(round(state)).contains(new LrmCommand.CloseWatchdog());
  }

  @Test
  void theSuccessorOfAKilledDaemonDoesNotTrustAnOldFreeze() {
    inherited = true;
    restarts = true;
    keepsTheWatchdog(ServiceState.FREEZE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRestartDuringTheDisarmingEndsWithTheWatchdogClosed(boolean afterACrash) {
    if (!afterACrash) {
      keepsTheWatchdog(ServiceState.STARTED);
      restarts = true;
      keepsTheWatchdog(ServiceState.STARTED);
    }
    inherited = afterACrash;
    restarts = true;
    disarming = true;
    keepsTheWatchdog(ServiceState.STARTED);

    inherited = false;
    toldUnguarded = true;
    assertThat(round(ServiceState.STARTED)).contains(new LrmCommand.CloseWatchdog());
    assertThat(round(ServiceState.STARTED)).contains(new LrmCommand.Exit());
  }

  @Test
  void aNodeWithoutRunningGuestsDoesNotWaitForTheDisarming() {
    keepsTheWatchdog(ServiceState.STARTED);
    runs = false;
    disarming = true;
    restarts = true;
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
    ManagerStatus status =
        new ManagerStatus(
            new NodeName("node1"),
            0,
            Map.of(),
            Map.of(guest, ServiceRecord.of(state, SELF, state.text())),
            maintenance ? Set.of(SELF) : Set.of(),
            disarming ? new Disarm(Disarm.Mode.IGNORE, Disarm.Phase.DISARMING) : null,
            Map.of());
    LrmReading reading =
        new LrmReading(
            0,
            0,
            SELF,
            quorate,
            quorate,
            readable ? status : null,
            readable ? Map.of() : null,
            readable && runs ? Set.of(guest) : Set.of(),
            List.of(),
            restarts ? RESTART : null,
            Workers.of(Workers.DEFAULT),
            true,
            Set.of(),
            true,
            toldUnguarded,
            Map.of(),
            inherited && !memory.watchdogOpen(),
            Set.of(),
            Set.of());
    var done =
        Step.untilDone(
            answers -> Lrm.step(memory, reading, answers),
            (answers, question) -> answers.with(LockName.agent(SELF), true));
    memory = done.memory();
    return done.commands();
  }
}
