package org.quorate.ha.lrm;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.ha.Answers;
import org.quorate.ha.LockName;
import org.quorate.ha.Step;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/** A round of node1's LRM with quorum, which gets its lock; node2 is the other node. */
record OneRound(NodeState other, ServiceRecord guest, Set<NodeName> missing) {
  static final NodeName ONE = new NodeName("node1");
  static final NodeName TWO = new NodeName("node2");
  static final ServiceId GUEST = ServiceId.parse("vm:100");

  OneRound(NodeState other, ServiceRecord guest) {
    this(other, guest, Set.of());
  }

  Step.Done<LrmMemory, LrmCommand> after(
      LrmMemory memory,
      Map<ServiceId, ServiceConfig> services,
      Set<ServiceId> running,
      List<FinishedJob> finished) {
    ManagerStatus status =
        new ManagerStatus(
            TWO,
            0,
            Map.of(ONE, NodeState.ONLINE, TWO, other),
            Map.of(GUEST, guest),
            Set.of(),
            null,
            Map.of());
    LrmReading reading =
        new LrmReading(
            0,
            0,
            ONE,
            true,
            true,
            status,
            services,
            running,
            finished,
            null,
            Workers.of(Workers.DEFAULT),
            false,
            Set.of(),
            true,
            false,
            Map.of(),
            false,
            Set.of(),
            missing);
    return switch (Lrm.step(memory, reading, Answers.none().with(LockName.agent(ONE), true))) {
      case Step.Ask<LrmMemory, LrmCommand> ask -> throw new AssertionError(ask.question());
      case Step.Done<LrmMemory, LrmCommand> done -> done;
    };
  }
}
