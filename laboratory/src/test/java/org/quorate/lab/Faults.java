package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.lab.cluster.Formation;
import org.quorate.lab.cluster.Members;
import org.quorate.lab.demo.PowerCut;
import org.quorate.lab.network.Cut;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.supervisor.Request;
import org.quorate.lab.supervisor.SupervisorClient;

/** Faults of one lab node. Each checks that it took effect. */
record Faults(TestLab lab) {
  /** For a shell on a node. */
  static final String API_PID = "$(cat /run/lab/quorate-api.pid)";

  /** Sends SIGKILL to quorate-api and returns when that process is gone; it is restarted. */
  void killApi(LabNode node) {
    lab.run(
        node,
        "sh",
        "-c",
        "set " + API_PID + "; kill -KILL $1 && while kill -0 $1; do sleep 0.01; done");
  }

  /** Cuts both Corosync links and the management network. */
  void isolate(LabNode node) {
    lab.cuts.add(
        Stream.of(Network.LINK0, Network.LINK1, Network.MANAGEMENT)
            .map(network -> new Cut(node, network, false))
            .toList());
  }

  /** Keeps a node isolated for that long, and until it has lost quorum. */
  void keepIsolated(LabNode node, Duration duration) {
    Waiting.pause(duration);
    lab.waitFor(node.name() + " to lose quorum", node, () -> !members(node).quorate());
  }

  /** Mends all cuts and returns when every node sees all others. */
  void heal() {
    lab.cuts.heal(Optional.empty());
    for (LabNode node : lab.plan.nodes()) {
      lab.waitFor(
          "all nodes at " + node.name(),
          node,
          () -> members(node).online().size() == lab.plan.size());
    }
  }

  /** Cuts the power of a node that is on. */
  void powerOff(LabNode node) {
    assertThat(lab.shell.on(node)).as("%s is on before the power cut", node.name()).isTrue();
    new SupervisorClient(lab.paths).power(Request.Operation.OFF, node);
    assertThat(lab.shell.on(node)).as("%s is on after the power cut", node.name()).isFalse();
  }

  /** Restores the power without waiting for the node's services. */
  void powerOn(LabNode node) {
    new SupervisorClient(lab.paths).power(Request.Operation.ON, node);
  }

  /** Restores the power and returns when the node is a member and its daemons answer. */
  void rejoin(LabNode node) {
    new PowerCut(lab.plan, lab.paths, lab.progress).rejoin(node);
  }

  private Members members(LabNode node) {
    return new Formation(lab.plan, lab.paths, lab.progress).members(node);
  }
}
