package org.quorate.ha.lrm;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.LockName;
import org.quorate.ha.Step;
import org.quorate.ha.status.Disarm;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.ha.status.NodeState;
import org.quorate.ha.status.ServiceConfig;
import org.quorate.ha.status.ServiceRecord;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Workers;

/** A round of node1's LRM, which gets its lock if it has quorum; node2 is the master. */
public final class OneRound {
  Workers workers = Workers.of(Workers.DEFAULT);
  public static final NodeName ONE = new NodeName("node1");
  public static final NodeName TWO = new NodeName("node2");
  static final ServiceId GUEST = ServiceId.parse("vm:100");

  public Map<NodeName, NodeState> nodes = Map.of(ONE, NodeState.ONLINE, TWO, NodeState.ONLINE);
  public Map<ServiceId, ServiceRecord> records = Map.of();
  public @Nullable Map<ServiceId, ServiceConfig> services = Map.of();
  public Set<ServiceId> running = Set.of();
  List<FinishedJob> finished = List.of();
  Set<NodeName> missing = Set.of();
  @Nullable ShutdownRequest shutdown;
  @Nullable Disarm disarm;
  boolean quorate = true;
  boolean fresh = true;
  boolean readable = true;
  boolean rechecks = true;
  boolean maintenance;
  boolean toldUnguarded;
  boolean leftLock;

  ManagerStatus status() {
    return new ManagerStatus(
        TWO, 0, nodes, records, maintenance ? Set.of(ONE) : Set.of(), disarm, Map.of());
  }

  public LrmReading reading() {
    return new LrmReading(
        0,
        0,
        ONE,
        quorate,
        quorate && fresh,
        readable ? status() : null,
        readable ? services : null,
        running,
        finished,
        shutdown,
        workers,
        rechecks,
        Set.of(),
        true,
        toldUnguarded,
        Map.of(),
        leftLock,
        Set.of(),
        missing,
        Set.of());
  }

  public Step.Done<LrmMemory, LrmCommand> after(LrmMemory memory) {
    return Step.untilDone(
        answers -> Lrm.step(memory, reading(), answers),
        (answers, _) -> answers.with(LockName.agent(ONE), true));
  }
}
