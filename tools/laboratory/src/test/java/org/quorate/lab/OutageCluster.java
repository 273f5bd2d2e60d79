package org.quorate.lab;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.Members;
import org.quorate.lab.cluster.Witness;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.lab.report.LabFailure;

/**
 * The state in which each step of {@link OutagesLabTest} and {@link ImpairmentsLabTest} begins: the
 * heartbeat VM and the heartbeat container run under HA on {@link #HOST}, and another HA VM on
 * {@link #PEER}.
 */
final class OutageCluster {
  static final LabNode PEER = new LabNode(1);
  static final LabNode HOST = new LabNode(2);

  /** The third member or the QDevice, and the iSCSI target. */
  private static final LabNode THIRD = new LabNode(3);

  /** The guests of {@link #HOST}. */
  static final List<String> SERVICES = List.of(HeartbeatGuest.SERVICE, HeartbeatContainer.SERVICE);

  private static final String FENCE_CFG = "/etc/pve/ha/fence.cfg";
  private static final String TARGET = "iqn.2026-01.example:outages";

  /** Arguments: address, target, image. */
  private static final String SERVE =
      """
      setsid tgtd -f -C 7 --iscsi portal=$0:3260 </dev/null >/var/log/tgtd.log 2>&1 &
      until tgtadm -C 7 --lld iscsi --op new --mode target --tid 1 -T $1
      do sleep 0.2; done 2>/dev/null
      tgtadm -C 7 --lld iscsi --op new --mode logicalunit --tid 1 --lun 1 -b $2
      tgtadm -C 7 --lld iscsi --op bind --mode target --tid 1 -I ALL
      """;

  enum Fencing {
    DEVICES,
    /** Devices, with a delay that lets {@link #HOST} return after its lease has ended. */
    DELAYED,
    NONE
  }

  final List<LabNode> members;
  final HeartbeatGuest vm;
  final HeartbeatGuest bystander;
  final HeartbeatContainer container;

  private final TestLab lab;
  private final LabFaults faults;
  private final boolean qdevice;
  private final Witness witness;
  private final String devices;
  private final HeartbeatGuest onIscsi;

  /** What fence.cfg has now; changed by {@link #use}. */
  private Fencing fencing = Fencing.DEVICES;

  /** Creates the guests in a fresh lab of three nodes. */
  OutageCluster(TestLab lab, boolean qdevice) throws IOException {
    this.lab = lab;
    this.qdevice = qdevice;
    faults = new LabFaults(lab);
    members = qdevice ? List.of(PEER, HOST) : lab.plan.nodes();
    witness = new Witness(lab.paths, PEER, THIRD);
    if (qdevice) {
      lab.progress.step("node3 becomes the QDevice", () -> witness.make(""));
      witness.setUp(Network.STORAGE);
    }
    awaitMembers();
    devices = lab.run(PEER, "cat", FENCE_CFG);
    vm = lab.guest();
    onIscsi = HeartbeatGuest.ofNode(lab.plan, lab.paths, THIRD);
    bystander = HeartbeatGuest.ofNode(lab.plan, lab.paths, PEER);
    container = new HeartbeatContainer(lab.plan, lab.paths);
    container.create(HOST);
    container.makeHighlyAvailable(HOST);
    lab.startHighlyAvailable(vm, HOST);
    lab.startHighlyAvailable(bystander, PEER);
    var unused = container.awaitBootAfter("");
  }

  /** The networks without which a node has no quorum. */
  List<Network> votingNetworks() {
    return qdevice ? List.of(Network.LINK0, Network.LINK1, Network.STORAGE) : LabFaults.LINKS;
  }

  /** Establishes the state, after any step, also a failed one. */
  void restore(Fencing wanted) {
    lab.cuts.heal(Optional.empty());
    members.stream().filter(node -> !lab.shell.on(node)).forEach(faults::powerOn);
    awaitMembers();
    lab.awaitNoHolds();
    if (isManaged(onIscsi.service())) {
      stop(onIscsi.service());
    }
    use(wanted);
    place(vm.service(), "migrate", HOST);
    place(HeartbeatContainer.SERVICE, "relocate", HOST);
    place(bystander.service(), "migrate", PEER);
    for (LabNode node : List.of(HOST, PEER)) {
      awaitStatus(node, "watchdog " + node.name() + " (armed by");
      awaitStatus(
          node, "the fast profile", text -> text.split("profile fast", -1).length > members.size());
    }
    awaitWrites();
  }

  /** Waits until all members have quorum, and their HA managers see each other. */
  void awaitMembers() {
    Members all =
        new Members(true, members.stream().map(LabNode::name).collect(Collectors.toSet()));
    for (LabNode node : members) {
      lab.waitFor("all members on " + node.name(), node, () -> faults.members(node).equals(all));
      if (qdevice) {
        witness.awaitVote(node);
      }
      awaitStatus(
          node,
          "no lost node",
          text -> text.contains("watchdog " + node.name() + " (") && !text.contains(" lost ("));
    }
  }

  /** Waits for a new record of each guest, wherever it runs. */
  void awaitWrites() {
    int records = container.acknowledged().size();
    lab.awaitBeats(vm, HOST);
    lab.awaitBeats(bystander, PEER);
    lab.waitFor("the container's heartbeat", HOST, () -> container.acknowledged().size() > records);
  }

  /** The HA managers reread fence.cfg periodically, and log each change. */
  private void use(Fencing wanted) {
    if (wanted != fencing) {
      String line = "fence devices of " + HOST.name() + ":";
      Map<LabNode, Long> before =
          members.stream().collect(Collectors.toMap(node -> node, node -> lab.logged(node, line)));
      switch (wanted) {
        case DEVICES -> replaceFenceConfig(devices);
        case DELAYED -> replaceFenceConfig(devices + "options node=" + HOST.name() + " delay=60\n");
        case NONE -> new FenceDevices(lab.plan, lab.paths).removeAll();
      }
      fencing = wanted;
      before.forEach((node, count) ->
          lab.waitFor(
              node.name() + " to read fence.cfg", node, () -> lab.logged(node, line) > count));
    }
    if (fencing != Fencing.NONE) {
      new FenceDevices(lab.plan, lab.paths).awaitVerified();
    }
  }

  private void replaceFenceConfig(String text) {
    lab.shell
        .command(PEER, "sh", "-ec", "cat >$0.new; mv $0.new $0", FENCE_CFG)
        .reading(text)
        .check();
  }

  private boolean isManaged(String service) {
    return lab.run(PEER, "ha-manager", "status").contains("service " + service + " ");
  }

  /** Has HA run a guest on that node, and waits for that. */
  void place(String service, String move, LabNode node) {
    lab.run(PEER, "ha-manager", isManaged(service) ? "set" : "add", service, "--state", "started");
    awaitState(service, "started");
    String there = "service " + service + " (" + node.name() + ", started)";
    if (!status(PEER).contains(there)) {
      lab.run(PEER, "ha-manager", move, service, node.name());
      awaitStatus(PEER, there);
    }
  }

  /** Starts a VM on {@link #HOST} whose QEMU reaches its disk by iSCSI over the storage network. */
  HeartbeatGuest startOnIscsi() throws IOException {
    if (!isManaged(onIscsi.service())) {
      onIscsi.create(HOST);
      String portal = THIRD.address(Network.STORAGE);
      // The LUN is the guest's image, so that the test reads its records as usual.
      String image = "/mnt/shared/" + lab.paths.shared().relativize(onIscsi.disk());
      lab.run(THIRD, "bash", "-ec", SERVE, portal, TARGET, image);
      String attach =
          "pvesm add iscsidirect san --portal $0 --target $1 --content images;"
              + " qm set ${2#vm:} --virtio0 san:lun1";
      lab.run(HOST, "sh", "-ec", attach, portal, TARGET, onIscsi.service());
    }
    place(onIscsi.service(), "migrate", HOST);
    lab.awaitBeats(onIscsi, HOST);
    return onIscsi;
  }

  /** Has HA stop a guest, and waits for that. */
  void stop(String service) {
    lab.run(PEER, "ha-manager", "set", service, "--state", "stopped");
    awaitState(service, "stopped");
  }

  /** Takes a guest out of HA until the next {@link #restore}. */
  void unmanage(String service) {
    lab.run(PEER, "ha-manager", "remove", service);
    awaitStatus(
        PEER,
        "no " + service,
        text -> text.contains("quorum OK") && !text.contains("service " + service + " "));
  }

  private void awaitState(String service, String state) {
    awaitStatus(
        PEER,
        service + " " + state,
        Pattern.compile("service " + service + " \\(node., " + state + "\\)").asPredicate());
  }

  private void awaitStatus(LabNode node, String part) {
    awaitStatus(node, part, text -> text.contains(part));
  }

  private void awaitStatus(LabNode node, String what, Predicate<String> reached) {
    try {
      lab.waitFor("'" + what + "' on " + node.name(), node, () -> reached.test(status(node)));
    } catch (LabFailure timeout) {
      throw new LabFailure(timeout.getMessage() + " ha-manager status:\n" + status(node), timeout);
    }
  }

  private String status(LabNode node) {
    return lab.shell.command(node, "ha-manager", "status").run().out();
  }
}
