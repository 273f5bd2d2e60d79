package org.quorate.ha.lrm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;

/** An LRM that regains its lock while its guests migrate away for a shutdown keeps that lock. */
class RegainedLockTest {
  @ParameterizedTest
  @EnumSource(ShutdownRequest.Kind.class)
  void theLockIsNotReleasedWhileAGuestRuns(ShutdownRequest.Kind kind) {
    ShutdownRequest request = new ShutdownRequest(kind, ShutdownRequest.Policy.MIGRATE);
    OneRound round = new OneRound();
    round.records =
        Map.of(OneRound.GUEST, ServiceRecord.of(ServiceState.STARTED, OneRound.ONE, "u"));
    round.running = Set.of(OneRound.GUEST);
    round.shutdown = request;
    LrmMemory memory =
        new LrmMemory(
            LrmState.LOST_AGENT_LOCK,
            LrmMode.MAINTENANCE,
            true,
            true,
            round.status(),
            0,
            0,
            new TreeMap<>(),
            Map.of(),
            new TreeMap<>(),
            Map.of(),
            Map.of(),
            request,
            0);
    assertThat(round.after(memory).commands())
        .contains(new LrmCommand.FeedWatchdog())
        .doesNotContain(
            new LrmCommand.CloseWatchdog(),
            new LrmCommand.ReleaseAgentLock(),
            new LrmCommand.Exit());
  }
}
