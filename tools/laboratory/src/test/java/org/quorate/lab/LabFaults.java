package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.lab.cluster.Formation;
import org.quorate.lab.cluster.Members;
import org.quorate.lab.cluster.PreloadedFaults;
import org.quorate.lab.network.Cut;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.supervisor.Request.Operation;
import org.quorate.lab.supervisor.SupervisorClient;

/** Faults in a lab, and their repair. Each method returns when the effect has been observed. */
final class LabFaults {
  /** Corosync's links; the index is the link's number. */
  static final List<Network> LINKS = List.of(Network.LINK0, Network.LINK1);

  private static final Pattern CONNECTED = Pattern.compile("\\bconnected\\b");
  private static final Pattern DISCONNECTED = Pattern.compile("\\bdisconnected\\b");

  private final TestLab lab;
  private final Formation cluster;

  LabFaults(TestLab lab) {
    this.lab = lab;
    this.cluster = new Formation(lab.plan, lab.paths, lab.progress);
  }

  /** The cluster as that node sees it. */
  Members members(LabNode node) {
    return cluster.members(node);
  }

  /** All nodes but that one. */
  List<LabNode> others(LabNode node) {
    return lab.plan.nodes().stream().filter(other -> !other.equals(node)).toList();
  }

  /** Switches a running node off, but not its BMC, and waits until the others have lost it. */
  void powerOff(LabNode node) {
    cutPower(node);
    awaitLossOf(node);
  }

  /** Switches a running node off, but not its BMC; it does not wait for the others to notice. */
  void cutPower(LabNode node) {
    assertThat(lab.shell.on(node)).as("%s is on before the power cut", node.name()).isTrue();
    var unused = new SupervisorClient(lab.paths).power(Operation.OFF, node);
    assertThat(lab.shell.on(node)).as("%s is on after the power cut", node.name()).isFalse();
  }

  /** Lets a node hang with its power on, and waits until the others have lost it. */
  void crash(LabNode node) {
    var unused = new SupervisorClient(lab.paths).power(Operation.CRASH, node);
    awaitLossOf(node);
  }

  /** Cuts the power of a node and its BMC, and waits until the others have lost it. */
  void unplug(LabNode node) {
    var unused = new SupervisorClient(lab.paths).power(Operation.UNPLUG, node);
    awaitLossOf(node);
  }

  /** Powers a node on; it does not wait for the boot. */
  void powerOn(LabNode node) {
    var unused = new SupervisorClient(lab.paths).power(Operation.ON, node);
  }

  /** Powers a node on, and waits until it is a member and all daemons answer. */
  void rejoin(LabNode node) {
    powerOn(node);
    awaitAllMembers();
  }

  /**
   * Cuts a node's Corosync links and its management network for that long, and until it has lost
   * quorum; then repairs them and waits for all members.
   *
   * @param afterCut runs as soon as the cables are cut
   * @param beforeRepair runs when the node has lost quorum
   */
  void cutOff(LabNode node, Duration duration, Runnable afterCut, Runnable beforeRepair) {
    lab.cuts.add(List.of(node), List.of(Network.LINK0, Network.LINK1, Network.MANAGEMENT));
    afterCut.run();
    Waiting.pause(duration);
    lab.waitFor(node.name() + " to lose quorum", node, () -> !members(node).quorate());
    beforeRepair.run();
    lab.cuts.heal(Optional.empty());
    lab.plan.nodes().forEach(each -> awaitMembers(each, lab.plan.nodes()));
  }

  /**
   * Cuts all Corosync links of a node, and waits until the others have lost it. It still answers
   * them on the other networks.
   */
  void isolate(LabNode node) {
    cut(node, LINKS);
  }

  /** The same on all networks, so that a fence device powers the node off. */
  void disconnect(LabNode node) {
    cut(node, List.of(Network.values()));
  }

  private void cut(LabNode node, List<Network> networks) {
    assertThat(members(node).online()).as("members before the cut").hasSize(lab.plan.size());
    lab.cuts.add(List.of(node), networks);
    awaitLossOf(node);
  }

  /** Cuts one Corosync link of a node, and waits until its Corosync reports the link down. */
  void cutLink(LabNode node, int link) {
    lab.cuts.add(List.of(new Cut(node, LINKS.get(link), false)));
    lab.waitFor("link " + link + " down on " + node.name(), node, () -> isLinkDown(node, link));
  }

  /** Repairs all links, and waits until Corosync uses them on every node that is on. */
  void healLinks() {
    lab.cuts.heal(Optional.empty());
    awaitLinks();
  }

  /** Waits until both Corosync links connect all nodes that are on. */
  void awaitLinks() {
    List<LabNode> on = lab.plan.nodes().stream().filter(lab.shell::on).toList();
    for (LabNode node : on) {
      lab.waitFor(
          "all links up on " + node.name(),
          node,
          () ->
              peers(node, 0, CONNECTED) == on.size() - 1
                  && peers(node, 1, CONNECTED) == on.size() - 1);
    }
  }

  /** Whether the node's Corosync reaches no other node over that link. */
  boolean isLinkDown(LabNode node, int link) {
    return peers(node, link, DISCONNECTED) == lab.plan.size() - 1;
  }

  /** Waits until the node has neither a link nor quorum. */
  void awaitAlone(LabNode node) {
    lab.waitFor(
        node.name() + " without links and quorum",
        node,
        () -> isLinkDown(node, 0) && isLinkDown(node, 1) && !members(node).quorate());
  }

  /** Sends SIGKILL to a daemon, and waits until another process has replaced it. */
  void kill(LabNode node, String daemon) {
    String killed = lab.shell.pid(node, daemon).orElseThrow();
    lab.run(node, "kill", "-KILL", killed);
    awaitReplacement(node, daemon, killed);
  }

  /** Stops a daemon with SIGSTOP while the action runs. */
  void whilePaused(LabNode node, String daemon, Runnable action) {
    String paused = lab.shell.pid(node, daemon).orElseThrow();
    lab.run(node, "kill", "-STOP", paused);
    try {
      action.run();
    } finally {
      var unlessReset = lab.shell.command(node, "kill", "-CONT", paused).run();
    }
  }

  /** Stops a daemon's service while the action runs. */
  void whileStopped(LabNode node, String daemon, Runnable action) {
    lab.run(node, "systemctl", "stop", daemon);
    try {
      action.run();
    } finally {
      lab.run(node, "systemctl", "start", daemon);
    }
  }

  /** Lets the database's disk hang while the action runs, which must change /etc/pve. */
  void whileDiskHangs(LabNode node, Runnable action) {
    PreloadedFaults faults = new PreloadedFaults(lab.paths, node);
    int hits = faults.diskHits();
    faults.setDisk(PreloadedFaults.Disk.HUNG);
    try {
      action.run();
    } finally {
      faults.setDisk(PreloadedFaults.Disk.HEALTHY);
    }
    assertThat(faults.diskHits()).as("calls that the disk delayed").isGreaterThan(hits);
  }

  /** Restarts a daemon's service, and waits until another process has replaced it. */
  void restart(LabNode node, String daemon) {
    String stopped = lab.shell.pid(node, daemon).orElseThrow();
    lab.run(node, "systemctl", "restart", daemon);
    awaitReplacement(node, daemon, stopped);
  }

  /** Waits until every node is quorate and sees all others, and its daemons answer. */
  void awaitAllMembers() {
    for (LabNode node : lab.plan.nodes()) {
      awaitMembers(node, lab.plan.nodes());
    }
    cluster.waitForDaemons();
  }

  private void awaitLossOf(LabNode lost) {
    others(lost).forEach(node -> awaitMembers(node, others(lost)));
  }

  private void awaitMembers(LabNode node, List<LabNode> expected) {
    Set<String> names = expected.stream().map(LabNode::name).collect(Collectors.toSet());
    lab.waitFor(
        "a quorum of " + names.size() + " members on " + node.name(),
        node,
        () -> members(node).equals(new Members(true, names)));
  }

  private void awaitReplacement(LabNode node, String daemon, String old) {
    lab.waitFor(
        "a new process of " + daemon,
        node,
        () -> lab.shell.pid(node, daemon).filter(now -> !now.equals(old)).isPresent());
  }

  /** How many peers {@code corosync-cfgtool -s} lists in that state for one link. */
  private long peers(LabNode node, int link, Pattern state) {
    String status = lab.shell.command(node, "corosync-cfgtool", "-s").run().out();
    return Arrays.stream(status.split("LINK ID "))
        .filter(section -> section.startsWith(Integer.toString(link)))
        .flatMap(section -> state.matcher(section).results())
        .count();
  }
}
