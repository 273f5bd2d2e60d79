package org.quorate.simulator.ha.world;

import java.util.HashSet;
import java.util.Set;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.ha.NodeReading;
import org.quorate.model.NodeName;

/** Checks the other members' BMCs when they are due or have returned, as the daemon does. */
final class DeviceCheckLoop {
  /** Longer than a node without power stays a member. */
  private static final long DETECTION_MS = 10_000;

  private final HaProcess process;
  private final SimNode self;

  /** Nodes seen absent since their last check. */
  private final Set<NodeName> absent = new HashSet<>();

  DeviceCheckLoop(HaProcess process) {
    this.process = process;
    this.self = process.node;
  }

  void look() {
    for (NodeReading node : self.readNodes()) {
      Bmc bmc = process.world.node(node.name()).bmc;
      if (!node.member()) {
        absent.add(node.name());
      } else if (self.quorate()
          && bmc.present()
          && !node.name().equals(self.name)
          && (absent.remove(node.name()) || bmc.check().isDue(wallMs()))) {
        check(node.name(), bmc);
      }
    }
  }

  private void check(NodeName node, Bmc bmc) {
    switch (bmc.query()) {
      case ON -> record(bmc, DeviceCheck.Result.ON);
      case UNKNOWN -> record(bmc, DeviceCheck.Result.NO_ANSWER);
      case OFF ->
          process.later(
              DETECTION_MS,
              () -> {
                if (self.quorate() && isMember(node) && !absent.contains(node)) {
                  record(bmc, DeviceCheck.Result.OFF);
                }
              });
    }
  }

  private boolean isMember(NodeName node) {
    return self.readNodes().stream().anyMatch(one -> one.member() && one.name().equals(node));
  }

  private void record(Bmc bmc, DeviceCheck.Result result) {
    bmc.record(bmc.check().after(result, wallMs(), self.name.value(), ""));
  }

  private long wallMs() {
    return self.clock.wallSeconds() * 1000;
  }
}
