package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.Witness;
import org.quorate.lab.demo.Failover;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.demo.HostFault;
import org.quorate.lab.network.Cut;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Waiting;
import org.quorate.testing.Suite;

/**
 * Two nodes, a QDevice and no fence device: the lease alone keeps two instances of a guest from
 * writing to its disk. The QDevice is on the storage network, so that it can be cut separately.
 */
@Tag(Suite.WITNESS)
class WitnessLeasesLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("witness-leases-state", 3, Duration.ofSeconds(90)).withPreloadedFaults();

  private static final LabPlan TWO = new LabPlan(2);
  private static final Witness WITNESS =
      new Witness(LAB.paths, LAB.node("node1"), LAB.node("node3"));
  private static final Failover FAILOVER = new Failover(TWO, LAB.paths, LAB.progress);
  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  /** Longer than the other node waits for a lease. */
  private static final Duration LEASE_OVER = Duration.ofSeconds(40);

  /** Not quorate-ha, whose watchdog would reset the host. */
  private static final String DAEMONS = "corosync-qdevice quorate-clusterfs corosync";

  /** The node that runs the guest when a scenario begins, the other one, and the instance. */
  private LabNode host;

  private LabNode other;
  private String boot;

  @BeforeAll
  static void twoNodesAndAWitness() {
    new FenceDevices(LAB.plan, LAB.paths).removeAll();
    WITNESS.make("");
    WITNESS.setUp(Network.STORAGE);
  }

  @BeforeEach
  void theGuestRunsUnderALease() throws IOException {
    for (LabNode node : TWO.nodes()) {
      WITNESS.awaitVote(node);
    }
    host = GUEST.ensureRunning();
    other = TWO.nodes().get(host.index() % 2);
    for (LabNode node : TWO.nodes()) {
      LAB.waitFor(
          "the fast profile on both nodes",
          node,
          () -> LAB.run(node, "ha-manager", "status").split("profile fast", -1).length == 3);
    }
    boot = GUEST.boot();
  }

  @AfterEach
  void theClusterHealsAndNoOtherInstanceWrote() throws IOException {
    LAB.cuts.heal(Optional.empty());
    FAILOVER.rejoin(host);
    var unused = GUEST.ensureRunning();
    GUEST.assertNoForeignWrites();
  }

  @Test
  void aPowerCutEndsWithTheLeaseAndSparesTheSurvivorsGuest() {
    LAB.run(other, "qm", "create", "210", "--memory", "16", "--freeze", "1");
    LAB.run(other, "ha-manager", "add", "vm:210");
    String started = "vm:210 (" + other.name() + ", started)";
    LAB.waitFor(started, other, () -> LAB.run(other, "ha-manager", "status").contains(started));
    String run = LAB.unbrokenRun(other, 210);
    int incidents = downtimes().size();

    var unused = FAILOVER.inject(HostFault.POWER_CUT, host);
    assertRecoveredByLease();
    assertThat(LAB.unbrokenRun(other, 210)).isEqualTo(run);
    LAB.waitFor("the incident's downtime", other, () -> downtimes().size() > incidents);
    assertThat(downtimes().getFirst()).as("it covers the lease").isGreaterThan(30.9);
    LAB.run(other, "ha-manager", "remove", "vm:210");
    LAB.run(other, "qm", "stop", "210");
  }

  /** The node still hears qnetd, and keeps its vote after qnetd has given it to the other node. */
  @Test
  void aNodeThatCannotSendHoldsItsGuestInTime() {
    List<Optional<ProcessId>> before = LAB.hosts();
    cut(true, Network.LINK0, Network.LINK1, Network.STORAGE);
    assertRecoveredByLease();
    GUEST.awaitHeldOn(host);
    assertThat(LAB.hosts()).as("no host was reset").isEqualTo(before);
  }

  /**
   * The guest's node continues alone. Then it is cut from qnetd, which restarts and at once votes
   * for the other node, while the first still holds the vote.
   */
  @Test
  void theNodeThatLostTheVoteOnceDoesNotTakeOverFromOneThatStillHoldsIt() {
    LAB.cuts.add(List.of(new Cut(other, Network.STORAGE, false)));
    cut(false, Network.LINK0, Network.LINK1);
    LAB.waitFor(other.name() + " without quorum", other, () -> !isQuorate(other));
    LAB.waitFor("a write of the guest's node alone", host, () -> writes(host, "alone"));

    LAB.cuts.heal(Optional.of(other));
    cut(false, Network.STORAGE);
    LAB.run(WITNESS.host(), "systemctl", "restart", "corosync-qnetd");
    LAB.waitFor(other.name() + " with quorum", other, () -> isQuorate(other));
    Waiting.pause(LEASE_OVER);
    assertThat(writes(other, "outdated")).isFalse();
    GUEST.awaitHeldOn(host);
    assertThat(GUEST.host()).as("the guest, without a writable node").isEmpty();

    LAB.cuts.heal(Optional.empty());
    LAB.waitFor("the other node's write", other, () -> isFile(other, "/etc/pve/alone"));
  }

  /**
   * The guest keeps running while its node's daemons are paused, and the other node continues. They
   * resume before the lease ends, behind a partition, and a restarted qnetd has only them to vote
   * for.
   */
  @Test
  void aPausedNodeThatGetsTheVoteBackDoesNotRenewItsLease() {
    List<Optional<ProcessId>> before = LAB.hosts();
    signal("STOP");
    cut(false, Network.LINK0, Network.LINK1);
    LAB.waitFor("a write of the other node alone", other, () -> writes(other, "meanwhile"));
    LAB.cuts.add(List.of(new Cut(other, Network.STORAGE, false)));
    LAB.run(WITNESS.host(), "systemctl", "restart", "corosync-qnetd");
    signal("CONT");
    GUEST.awaitHeldOn(host);
    WITNESS.awaitVote(host);
    assertThat(writes(host, "outdated")).isFalse();
    assertThat(LAB.hosts()).as("no host was reset").isEqualTo(before);

    LAB.cuts.heal(Optional.empty());
    LAB.waitFor("the other node's write", host, () -> isFile(host, "/etc/pve/meanwhile"));
  }

  /** The node stays a Corosync member, so the QDevice has no partition to choose by itself. */
  @ParameterizedTest
  @EnumSource
  void aNodeThatCannotStoreChangesLeavesTheOtherRunning(StoreFault fault) throws IOException {
    HeartbeatGuest bystander = HeartbeatGuest.ofNode(TWO, LAB.paths, other);
    LAB.startHighlyAvailable(bystander, other);
    String bystanderBoot = LAB.record(bystander).boot();
    long holds = LAB.holdCount(other);
    Optional<ProcessId> healthy = ProcessId.read(LAB.paths.pid1(other));
    try {
      during(
          fault,
          () -> {
            LAB.waitFor("a write of the healthy node", other, () -> writes(other, "before"));
            assertThat(GUEST.awaitRestart(boot)).isEqualTo(other);
            assertThat(writes(other, fault.name())).as("a write after the failover").isTrue();
          });
      FAILOVER.rejoin(host);
      LAB.waitFor("the sick node to catch up", host, () -> isFile(host, "/etc/pve/" + fault));
      LAB.waitFor("a write of the sick node", host, () -> writes(host, "after"));
      LAB.awaitBeats(bystander, other);
      assertThat(LAB.record(bystander).boot()).isEqualTo(bystanderBoot);
      assertThat(LAB.holdCount(other)).as("holds on the healthy node").isEqualTo(holds);
      assertThat(ProcessId.read(LAB.paths.pid1(other))).as("the healthy host").isEqualTo(healthy);
    } finally {
      FAILOVER.rejoin(host);
      bystander.remove();
    }
  }

  enum StoreFault {
    STOPPED_DAEMON,
    PAUSED_DAEMON,
    HUNG_DISK
  }

  private void during(StoreFault fault, Runnable action) {
    switch (fault) {
      case STOPPED_DAEMON -> FAULTS.whileStopped(host, "quorate-clusterfs", action);
      case PAUSED_DAEMON -> FAULTS.whilePaused(host, "quorate-clusterfs", action);
      case HUNG_DISK -> FAULTS.whileDiskHangs(host, action);
    }
  }

  private void assertRecoveredByLease() {
    assertThat(GUEST.awaitRestart(boot)).isEqualTo(other);
    assertThat(LAB.run(other, "cat", "/etc/pve/ha/ledger/" + host.name() + ".json"))
        .contains("longer than its lease of 30.9 s allows");
  }

  /** The seconds of each incident's failover, from the newest. */
  private List<Double> downtimes() {
    return Pattern.compile("within ([0-9.]+) s")
        .matcher(LAB.run(other, "quorate", "incidents"))
        .results()
        .map(found -> Double.parseDouble(found.group(1)))
        .toList();
  }

  private void cut(boolean oneWay, Network... networks) {
    LAB.cuts.add(Stream.of(networks).map(network -> new Cut(host, network, oneWay)).toList());
  }

  private void signal(String signal) {
    LAB.run(
        host,
        "sh",
        "-ec",
        "for name in %s; do kill -%s $(cat /run/lab/$name.pid); done".formatted(DAEMONS, signal));
  }

  private static boolean isQuorate(LabNode node) {
    return FAULTS.members(node).quorate();
  }

  private static boolean writes(LabNode node, String file) {
    return LAB.shell.command(node, "tee", "/etc/pve/" + file).reading(file).run().ok();
  }

  private static boolean isFile(LabNode node, String path) {
    return LAB.shell.command(node, "test", "-f", path).run().ok();
  }
}
