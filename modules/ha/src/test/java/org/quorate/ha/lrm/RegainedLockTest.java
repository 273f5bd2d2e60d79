package org.quorate.ha.lrm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.ha.LockName;
import org.quorate.ha.Step;
import org.quorate.ha.status.LrmMode;
import org.quorate.ha.status.LrmState;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.ha.status.ServiceState;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/** An LRM that regains its lock while its guests migrate away for a shutdown keeps that lock. */
class RegainedLockTest {
  private static final NodeName SELF = new NodeName("node2");
  private static final ServiceId VM = ServiceId.parse("vm:100");

  @ParameterizedTest
  @EnumSource(ShutdownRequest.Kind.class)
  void theLockIsNotReleasedWhileAGuestRuns(ShutdownRequest.Kind kind) {
    ShutdownRequest request = new ShutdownRequest(kind, ShutdownRequest.Policy.MIGRATE);
    ManagerStatus status =
        new ManagerStatus(
            new NodeName("node1"),
            0,
            Map.of(),
            Map.of(VM, ServiceRecord.of(ServiceState.STARTED, SELF, "u")),
            Set.of(),
            null,
            Map.of());
    LrmMemory memory =
        new LrmMemory(
            LrmState.LOST_AGENT_LOCK,
            LrmMode.MAINTENANCE,
            true,
            true,
            status,
            0,
            0,
            new TreeMap<>(),
            Map.of(),
            new TreeMap<>(),
            Map.of(),
            Map.of(),
            request,
            0);
    LrmReading reading =
        new LrmReading(
            0,
            0,
            SELF,
            true,
            true,
            status,
            Map.of(),
            Set.of(VM),
            List.of(),
            request,
            Workers.of(LrmReading.MAX_WORKERS_DEFAULT),
            true,
            Set.of(),
            true,
            false,
            Map.of(),
            false,
            Set.of(),
            Set.of());

    var done =
        Step.untilDone(
            answers -> Lrm.step(memory, reading, answers),
            (answers, question) -> answers.with(LockName.agent(SELF), true));

    assertThat(done.commands())
        .contains(new LrmCommand.FeedWatchdog())
        .doesNotContain(
            new LrmCommand.CloseWatchdog(),
            new LrmCommand.ReleaseAgentLock(),
            new LrmCommand.Exit());
  }
}
