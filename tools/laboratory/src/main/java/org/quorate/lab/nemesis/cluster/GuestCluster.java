package org.quorate.lab.nemesis.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.Holds;
import org.quorate.lab.cluster.Members;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.cluster.PreloadedFaults;
import org.quorate.lab.cluster.Witness;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.supervisor.Request.Operation;
import org.quorate.lab.supervisor.SupervisorClient;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A lab with one HA guest on each node, and the way back to that state after a fault. */
final class GuestCluster {
  private static final JsonMapper JSON = new JsonMapper();

  /** For a boot, a join or a migration; longer than a lock's lifetime of 120 s. */
  private static final Duration LIMIT = Duration.ofSeconds(150);

  private static final Duration POLL_PAUSE = Duration.ofSeconds(1);

  private final LabPaths paths;
  private final Setup setup;
  private final LabPlan plan;
  private final NodeShell shell;
  private final LabNode first;

  /** The presumed leader and its epoch; {@link #roles} updates both. */
  private LabNode leader;

  private long epoch;

  private GuestCluster(LabPaths paths, Setup setup) {
    this.paths = paths;
    this.setup = setup;
    this.plan = new LabPlan(setup.nodes());
    this.shell = new NodeShell(paths);
    this.first = plan.nodes().getFirst();
    this.leader = first;
  }

  /** Replaces the lab under {@code paths} by a new one. */
  static GuestCluster create(LabPaths paths, Setup setup, Progress progress) throws IOException {
    GuestCluster cluster = new GuestCluster(paths, setup);
    PreloadedFaults.install(paths);
    var unused = new BringUp(paths, progress).up(Optional.of(setup.machines().size()), true);
    if (!setup.fenceDevices()) {
      new FenceDevices(cluster.plan, paths).removeAll();
    }
    if (setup.qdevice()) {
      progress.step("the last node becomes the QDevice", cluster::addQdevice);
    }
    progress.step("one HA guest on each node", cluster::addGuests);
    return cluster;
  }

  private void addQdevice() {
    Witness witness = new Witness(paths, first, setup.machines().nodes().getLast());
    witness.make("");
    witness.setUp(Network.STORAGE);
    nodes().forEach(witness::awaitVote);
  }

  private void addGuests() throws IOException {
    for (LabNode node : nodes()) {
      guest(node).create(node);
      guest(node).makeHighlyAvailable(node);
      var unused = guest(node).firstBeat(node);
    }
    rejoin();
    spreadGuests();
  }

  List<LabNode> nodes() {
    return plan.nodes();
  }

  List<HeartbeatGuest> guests() {
    return nodes().stream().map(this::guest).toList();
  }

  private HeartbeatGuest guest(LabNode node) {
    return HeartbeatGuest.ofNode(plan, paths, node);
  }

  /** The node with the lowest ID but that one. */
  LabNode peerOf(LabNode node) {
    return nodes().get(node.equals(first) ? 1 : 0);
  }

  /**
   * The current roles. No interface names an epoch's leader. It is the member with the lowest ID
   * among those with the newest tree, so presumably not the one that has just rejoined.
   */
  Roles roles(Optional<LabNode> lastFaulty) {
    long current = json(first, "/etc/pve/.quorate").path("epoch").asLong(0);
    if (current != epoch) {
      epoch = current;
      leader = lastFaulty.map(this::peerOf).orElse(first);
    }
    String master = json(first, "/etc/pve/ha/manager_status").path("master_node").asString("");
    return new Roles(nodes(), leader, plan.node(master));
  }

  /** Changes /etc/pve, if possible. Lock refreshes alone do not reach a node's disk. */
  void write(LabNode node) {
    try {
      var unused =
          shell.command(node, "tee", "/etc/pve/nemesis").reading(System.nanoTime() + "\n").run();
    } catch (LabFailure poweredOff) {
      // The observer records that.
    }
  }

  /** Powers on the nodes that are off, and waits until all are ready for another fault. */
  void rejoin() {
    await(() -> {
      for (LabNode node : nodes()) {
        if (!shell.on(node)) {
          var unused = new SupervisorClient(paths).power(Operation.ON, node);
        }
      }
      return nodes().stream().map(this::problem).flatMap(Optional::stream).findFirst();
    });
    if (setup.fenceDevices()) {
      new FenceDevices(plan, paths).awaitVerified();
    }
  }

  private Optional<String> problem(LabNode node) {
    Members members = Members.parse(run(node, "cat", "/etc/pve/.members"));
    if (!members.quorate() || members.online().size() != plan.size()) {
      return Optional.of(node.name() + " reports " + members);
    }
    if (json(node, "/etc/pve/.quorate").path("writable").asInt(0) != 1) {
      return Optional.of("/etc/pve is read-only on " + node.name());
    }
    if (setup.qdevice() && !run(node, "corosync-qdevice-tool", "-sv").contains("(cast vote)")) {
      return Optional.of(node.name() + " lacks the QDevice's vote");
    }
    List<String> held = new Holds(paths).on(node);
    if (!held.isEmpty()) {
      return Optional.of(node.name() + " still holds " + held);
    }
    String status = run(node, "ha-manager", "status");
    boolean ready =
        status.split("profile fast", -1).length == plan.size() + 1
            && status.split(", started\\)", -1).length == plan.size() + 1
            && !status.contains(" lost (");
    return ready
        ? Optional.empty()
        : Optional.of("ha-manager status on " + node.name() + ":\n" + status);
  }

  /** Migrates each guest back to its own node. */
  void spreadGuests() {
    for (LabNode node : nodes()) {
      HeartbeatGuest guest = guest(node);
      if (!guest.host().equals(Optional.of(node))) {
        var unused = run(node, "ha-manager", "migrate", guest.service(), node.name());
        String started = "service " + guest.service() + " (" + node.name() + ", started)";
        await(() ->
            run(node, "ha-manager", "status").contains(started)
                    && guest.host().equals(Optional.of(node))
                ? Optional.empty()
                : Optional.of(guest.service() + " has not migrated to " + node.name()));
      }
    }
  }

  /** Waits until there is no problem. A command that fails is one, as on a node that boots. */
  private static void await(Supplier<Optional<String>> check) {
    long deadlineNs = System.nanoTime() + LIMIT.toNanos();
    while (true) {
      Optional<String> problem;
      try {
        problem = check.get();
      } catch (LabFailure failed) {
        problem = Optional.of(String.valueOf(failed.getMessage()));
      }
      if (problem.isEmpty()) {
        return;
      }
      if (System.nanoTime() > deadlineNs) {
        throw new LabFailure("After %d s: %s".formatted(LIMIT.toSeconds(), problem.get()));
      }
      Waiting.pause(POLL_PAUSE);
    }
  }

  private JsonNode json(LabNode node, String file) {
    return JSON.readTree(run(node, "cat", file));
  }

  private String run(LabNode node, String... argv) {
    return shell.command(node, argv).check();
  }
}
