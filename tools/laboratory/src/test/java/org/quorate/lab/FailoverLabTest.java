package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.cluster.Members;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.Demo;
import org.quorate.lab.demo.HostFault;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Waiting;
import org.quorate.testing.Suite;

/**
 * An HA guest fails over when its node loses power or is fenced, and keeps running when only a
 * daemon or one link fails.
 */
@Tag(Suite.HA)
class FailoverLabTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension
  static final TestLab LAB =
      new TestLab("failover-state", 3, LIMIT).withPreloadedFaults().freshAfterFailure();

  private static final Duration LINK_OUTAGE = Duration.ofSeconds(5);
  private static final Duration LEASE = Duration.ofSeconds(12);
  private static final LabPlan PLAN = LAB.plan;
  private static final NodeShell SHELL = LAB.shell;
  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  @Test
  void aGuestSurvivesThePowerCutOfItsNode() throws IOException {
    List<Optional<ProcessId>> before = LAB.hosts();
    new Demo(PLAN, LAB.paths, LAB.progress).run(HostFault.POWER_CUT);
    assertThat(before.getFirst().orElseThrow().alive()).as("node1 kept running").isFalse();
    assertThat(GUEST.host().orElseThrow()).isNotEqualTo(LAB.node("node1"));
  }

  @Test
  void killingAnyDaemonNeitherStopsTheGuestNorLosesConfiguration() throws IOException {
    LabNode host = GUEST.ensureRunning();
    String config = "/etc/pve/nodes/" + host.name() + "/qemu-server/100.conf";
    String before = LAB.run(host, "cat", config);
    String guest = LAB.unbrokenRun(host, 100);
    for (String daemon : List.of("quorate-api", "quorate-ha", "quorate-clusterfs", "corosync")) {
      FAULTS.kill(host, daemon);
      LAB.waitFor(
          "the return of " + daemon,
          host,
          () ->
              SHELL.command(host, "cat", config).run().out().equals(before)
                  && FAULTS.members(host).online().size() == PLAN.size()
                  && SHELL.command(host, "qm", "status", "100").run().out().contains("running"));
      assertThat(LAB.unbrokenRun(host, 100)).as(daemon).isEqualTo(guest);
    }
    FAULTS.awaitAllMembers();
  }

  /** As an update of its package does. */
  @Test
  void restartingCorosyncResetsNoNodeAndStopsNoGuest() throws IOException {
    LabNode host = GUEST.ensureRunning();
    List<Optional<ProcessId>> before = LAB.hosts();
    String guest = LAB.unbrokenRun(host, 100);
    FAULTS.restart(host, "corosync");
    FAULTS.awaitAllMembers();
    assertThat(LAB.hosts()).as("no host was reset").isEqualTo(before);
    assertThat(LAB.unbrokenRun(host, 100)).isEqualTo(guest);
  }

  /** Of members with equal trees, the one with the lowest ID orders the changes. */
  @Test
  @DiscardsLab("it leaves a lock whose time is an hour ahead")
  void neitherAStalledLeaderNorAClockThatIsSetBackStopsAGuest() throws IOException {
    LabNode leader = LAB.node("node1");
    LabNode host = LAB.node("node2");
    moveTo(host);
    String guest = LAB.unbrokenRun(host, 100);
    List<Optional<ProcessId>> hosts = LAB.hosts();
    LAB.run(host, "touch", "-m", "-d", "+1 hour", "/etc/pve/priv/lock/ha_agent_node2_lock");
    FAULTS.whilePaused(
        leader,
        "quorate-clusterfs",
        () -> {
          LAB.run(host, "mkdir", "/etc/pve/meanwhile");
          Waiting.pause(LEASE);
        });
    assertThat(LAB.unbrokenRun(host, 100)).isEqualTo(guest);
    LAB.waitFor(
        "the stalled node to catch up",
        host,
        () -> SHELL.command(leader, "rmdir", "/etc/pve/meanwhile").run().ok());
    assertThat(LAB.hosts()).as("no host was reset").isEqualTo(hosts);
    GUEST.assertNoForeignWrites();
  }

  @Test
  void aHungDiskStopsNoGuestButIsReportedByTheOtherNodes() throws IOException {
    LabNode host = GUEST.ensureRunning();
    LabNode other = FAULTS.others(host).getFirst();
    String guest = LAB.unbrokenRun(host, 100);
    String finding = "the disk that stores /etc/pve hangs on node " + host.name();
    BooleanSupplier reported =
        () -> SHELL.command(other, "quorate", "doctor").run().out().contains(finding);
    FAULTS.whileDiskHangs(
        host,
        () -> {
          LAB.run(host, "mkdir", "/etc/pve/unstored");
          LAB.waitFor("the finding", other, reported::getAsBoolean);
          LAB.run(other, "rmdir", "/etc/pve/unstored");
        });
    LAB.waitFor("the end of the finding", other, () -> !reported.getAsBoolean());
    assertThat(LAB.unbrokenRun(host, 100)).isEqualTo(guest);
  }

  @Test
  void aGuestThatIsDownOnANodeWhoseApiHangsStartsOnAnother() throws IOException {
    LabNode host = GUEST.ensureRunning();
    GUEST.awaitStartedOn(host);
    String boot = GUEST.boot();
    String guest = GUEST.qemuPid(host).strip();
    FAULTS.whilePaused(
        host,
        "quorate-api",
        () -> {
          LAB.run(host, "kill", "-KILL", guest);
          List<LabNode> others = FAULTS.others(host);
          LAB.waitFor(
              "a start on another node",
              others.getFirst(),
              () -> others.stream().anyMatch(GUEST::hasQemuOn));
        });
    LAB.waitFor("the cleanup", host, () -> !GUEST.hasQemuOn(host));
    assertThat(GUEST.awaitRestart(boot)).isNotEqualTo(host);
    GUEST.assertNoForeignWrites();
  }

  @Test
  void aMasterThatStallsLosesItsOfficeButNotItsHost() throws IOException {
    LabNode master = master(GUEST.ensureRunning()).orElseThrow();
    LabNode host = FAULTS.others(master).getFirst();
    moveTo(host);
    String guest = LAB.unbrokenRun(host, 100);
    List<Optional<ProcessId>> hosts = LAB.hosts();
    FAULTS.whilePaused(
        master,
        "quorate-clusterfs",
        () ->
            LAB.waitFor(
                "another master",
                host,
                () -> master(host).filter(now -> !now.equals(master)).isPresent()));
    assertThat(LAB.hosts()).as("no host was reset").isEqualTo(hosts);
    FAULTS.awaitAllMembers();
    LAB.waitFor(
        "the former master to know its successor",
        master,
        () -> master(master).filter(now -> !now.equals(master)).isPresent());
    assertThat(LAB.unbrokenRun(host, 100)).isEqualTo(guest);
  }

  private static Optional<LabNode> master(LabNode asked) {
    String status = SHELL.command(asked, "ha-manager", "status").run().out();
    return PLAN.nodes().stream()
        .filter(node -> status.contains("master " + node.name() + " "))
        .findFirst();
  }

  private static void moveTo(LabNode host) throws IOException {
    if (!GUEST.ensureRunning().equals(host)) {
      LAB.run(host, "ha-manager", "migrate", "vm:100", host.name());
      GUEST.awaitStartedOn(host);
    }
  }

  @Test
  void theDaemonsThatKeepTheLeaseHaveAllTheirCodeLockedInMemory() {
    LabNode node = LAB.node("node1");
    for (String daemon : List.of("quorate-clusterfs", "quorate-ha")) {
      String pid = LAB.run(node, "cat", "/run/lab/" + daemon + ".pid").strip();
      String maps = LAB.run(node, "grep", "-A30", " r-xp .*/libjvm.so", "/proc/" + pid + "/smaps");
      assertThat(maps)
          .as(daemon)
          .containsPattern("(?s)\\A[^\\n]*\\nSize: +(\\d+) kB\\n[^-]*?\\nRss: +\\1 kB")
          .containsPattern("VmFlags: rd ex .* lo ");
    }
  }

  @Test
  void oneLinkIsEnough() throws IOException {
    LabNode host = GUEST.ensureRunning();
    FAULTS.awaitLinks();
    FAULTS.cutLink(host, 0);
    Waiting.pause(LINK_OUTAGE);
    Members members = FAULTS.members(host);
    assertThat(FAULTS.isLinkDown(host, 0)).as("link 0 is still down").isTrue();
    FAULTS.healLinks();
    assertThat(members.quorate()).isTrue();
    assertThat(members.online()).hasSize(3);
  }

  @Test
  @DiscardsLab("it leaves a storage, and a limit on the replica's age")
  void anIsolatedNodeIsFencedAndItsGuestRunsWhereItsReplicaIsWithoutForeignWrites()
      throws IOException {
    LabNode isolated = GUEST.ensureRunning();
    LabNode keeper = FAULTS.others(isolated).getFirst();
    replicate(isolated, keeper);
    String boot = GUEST.boot();
    FAULTS.disconnect(isolated);
    LAB.waitFor(
        "the guest on the node of its replica",
        keeper,
        () -> !SHELL.on(isolated) && GUEST.hasQemuOn(keeper));
    assertThat(GUEST.awaitRestart(boot)).isEqualTo(keeper);
    FAULTS.healLinks();
    FAULTS.powerOn(isolated);
    FAULTS.awaitAllMembers();
    GUEST.assertNoForeignWrites();
    theReplicaTurnsRound(keeper, isolated);
  }

  /** Gives the guest a disk that only its node has, and a replica of it. */
  private static void replicate(LabNode from, LabNode to) {
    LAB.run(from, "pvesm", "add", "dir", "own", "--path", "/var/lib/own", "--content", "images");
    LAB.run(from, "qm", "set", "100", "--virtio1", "own:0.01,format=qcow2");
    LAB.run(from, "pvesr", "create-local-job", "100-0", to.name(), "--schedule", "*/30");
    LAB.run(from, "ha-manager", "set", "vm:100", "--max-replica-age", "30");
    LAB.run(from, "pvesr", "schedule-now", "100-0");
    LAB.waitFor("the replica", from, () -> isWhole(from));
  }

  private static boolean isWhole(LabNode node) {
    String job = "/nodes/" + node.name() + "/replication/100-0/status";
    return SHELL
        .command(node, "pvesh", "get", job)
        .run()
        .out()
        .matches("(?s).*last_sync\\W+[1-9].*");
  }

  private static List<String> conflicts(LabNode node) {
    return LAB.run(node, "pvesm", "list", "own", "--vmid", "100")
        .lines()
        .filter(line -> line.contains("-conflict-"))
        .map(line -> line.split(" ", 2)[0])
        .toList();
  }

  /** The failed node's data is kept until it is freed; then the job and its disk are removed. */
  private static void theReplicaTurnsRound(LabNode from, LabNode to) {
    LAB.waitFor("what the lost node had", from, () -> conflicts(to).size() == 1);
    LAB.waitFor("the way back of the replica", from, () -> isWhole(from));
    LAB.run(to, "pvesm", "free", conflicts(to).getFirst());
    LAB.run(from, "pvesr", "delete", "100-0");
    LAB.run(from, "qm", "set", "100", "--delete", "virtio1");
    LAB.run(from, "qm", "disk", "unlink", "100", "--idlist", "unused0", "--force", "1");
  }
}
