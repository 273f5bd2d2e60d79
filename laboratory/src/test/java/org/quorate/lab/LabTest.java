package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.cluster.Formation;
import org.quorate.lab.cluster.Members;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.Demo;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.network.Cut;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Processes;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;
import org.quorate.lab.supervisor.Request.Operation;
import org.quorate.lab.supervisor.SupervisorClient;
import org.quorate.testing.Suite;

/**
 * A real lab of three nodes: it survives a power cut, the death of every daemon, an isolated node
 * and a crash of its own supervisor, and leaves nothing behind. The tests share one lab, in order.
 */
@Tag(Suite.CLUSTER)
@TestMethodOrder(OrderAnnotation.class)
@SuppressWarnings("SystemOut") // the lab's progress belongs into the test's output
class LabTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @RegisterExtension static final TestLab LAB = new TestLab("lab-state", 3, LIMIT);

  private static final LabPlan PLAN = LAB.plan;
  private static final LabPaths PATHS = LAB.paths;
  private static final NodeShell SHELL = LAB.shell;
  private static final Progress PROGRESS = LAB.progress;
  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE3 = LAB.node("node3");
  private static final Formation CLUSTER = new Formation(PLAN, PATHS, PROGRESS);

  private static void waitForAllMembers() {
    PLAN.nodes()
        .forEach(
            node ->
                LAB.waitFor(
                    "all members at " + node.name(),
                    node,
                    () -> CLUSTER.members(node).online().size() == PLAN.size()));
  }

  @Test
  @Order(1)
  void theToolsReadLikeThoseThatAdministratorsKnow() {
    assertThat(LAB.run(NODE1, "pvecm", "status"))
        .containsPattern("Quorate:\\s+Yes")
        .containsPattern("Expected votes:\\s+3")
        .contains("Membership information");
    assertThat(LAB.run(NODE1, "pvecm", "nodes")).contains("node1 (local)", "node2", "node3");
    assertThat(LAB.run(NODE1, "ha-manager", "status")).contains("quorum OK");
    assertThat(LAB.run(NODE1, "qm", "list")).isNotNull();
  }

  @Test
  @Order(2)
  void haManagersCommandsWorkAsTheGuidesTypeThem() {
    for (String id : List.of("100", "101")) {
      LAB.run(NODE1, "qm", "create", id, "--name", "g" + id, "--memory", "96");
    }
    LAB.run(NODE1, "ha-manager", "groupadd", "dbs", "--nodes", "node1,node2", "--restricted", "1");
    LAB.run(NODE1, "ha-manager", "groupadd", "apps", "--nodes", "node1,node3");
    LAB.run(NODE1, "ha-manager", "add", "vm:100", "--group", "dbs", "--max_restart", "3");
    waitForHa("service vm:100 (node1, started)");
    LAB.run(NODE1, "ha-manager", "add", "vm:101", "--group", "apps"); // by now the group is a rule
    waitForHa("service vm:101 (node1, started)");
    LAB.waitFor(
        "groups that are rules",
        NODE1,
        () ->
            LAB.run(NODE1, "ha-manager", "rules", "list")
                .contains("ha-group-dbs: vm:100 only on node1,node2"));
    LAB.waitFor(
        "the capacity",
        NODE3,
        () -> LAB.run(NODE3, "ha-manager", "status").contains("capacity any 1 node may be lost"));

    assertThat(LAB.run(NODE3, "ha-manager", "why", "vm:100"))
        .contains("vm:100 on node1, state started", "node3 is not allowed by rule 'ha-group-dbs'")
        .contains("taken under HA management on node1");
    assertThat(LAB.run(NODE3, "ha-manager", "forecast", "--lose", "node1"))
        .contains("If node1 dies now: 2 HA guests run again", "vm:100 (g100) on node2")
        .contains("vm:101 (g101) on node3");

    for (String id : List.of("100", "101")) {
      LAB.run(NODE1, "ha-manager", "crm-command", "stop", "vm:" + id, "0");
      waitForHa("service vm:" + id + " (node1, stopped)");
    }
    for (String id : List.of("100", "101")) {
      LAB.run(NODE1, "ha-manager", "remove", "vm:" + id);
      LAB.run(NODE1, "qm", "destroy", id);
    }
    assertThat(LAB.run(NODE1, "ha-manager", "rules", "list")).isEmpty();
    assertThat(LAB.run(NODE1, "quorate", "completion", "ha-manager")).contains("node-maintenance");
  }

  private static void waitForHa(String line) {
    LAB.waitFor(line, NODE1, () -> LAB.run(NODE1, "ha-manager", "status").contains(line));
  }

  @Test
  @Order(2)
  void aFileChangedByMistakeIsTakenBackAndItsHistoryNamesWhoDidIt() {
    String file = "/etc/pve/datacenter.cfg";
    LAB.run(NODE1, "sh", "-c", "echo 'keyboard: de' > " + file);
    LAB.run(NODE3, "sh", "-c", "echo 'keyboard: fr' > " + file);
    LAB.waitFor("node3's change", NODE1, () -> LAB.run(NODE1, "cat", file).contains("fr"));

    List<String> history = LAB.run(NODE1, "quorate", "history", file).lines().toList();
    assertThat(history.get(1)).contains("node3", "root (sh)", "changed, 13 bytes");
    assertThat(history.get(2)).contains("node1", "root (sh)", "13 bytes");
    assertThat(LAB.run(NODE1, "quorate", "history", file, "--diff", "--limit", "1"))
        .contains("-keyboard: de\n+keyboard: fr\n");

    String number = history.get(2).strip().split(" ")[0];
    assertThat(LAB.run(NODE1, "quorate", "history", "datacenter.cfg", "--restore", number))
        .startsWith("Restored datacenter.cfg as it was after change " + number);
    LAB.waitFor("the restored file", NODE3, () -> LAB.run(NODE3, "cat", file).contains("de"));
    assertThat(LAB.run(NODE3, "quorate", "history", file, "--limit", "1"))
        .contains("node1", "root@pam (quorate-api)");
    assertThat(LAB.run(NODE1, "quorate", "clusterfs", "status")).contains("transactions with");
  }

  @Test
  @Order(2)
  void upWhenUpSaysSo() throws IOException {
    List<String> said = new ArrayList<>();
    Progress listening = new Progress(System.out, said::add);
    var unused = new BringUp(PATHS, listening).up(Optional.empty(), false);
    assertThat(said).containsExactly("The lab is up already: 3 nodes.");
  }

  @Test
  @Order(3)
  void aGuestSurvivesThePowerCutOfItsNode() throws IOException {
    new Demo(PLAN, PATHS, PROGRESS).run();
  }

  @Test
  @Order(4)
  void killingAnyDaemonNeitherStopsTheGuestNorLosesConfiguration() {
    LabNode host = host();
    String config = "/etc/pve/nodes/" + host.name() + "/qemu-server/100.conf";
    String before = LAB.run(host, "cat", config);
    String guest = LAB.run(host, "cat", "/run/qemu-server/100.pid");
    for (String daemon : List.of("quorate-api", "quorate-ha", "quorate-clusterfs", "corosync")) {
      LAB.run(host, "sh", "-c", "kill -KILL $(cat /run/lab/" + daemon + ".pid)");
      LAB.waitFor(
          "the return of " + daemon,
          host,
          () ->
              SHELL.command(host, "cat", config).run().out().equals(before)
                  && CLUSTER.members(host).online().size() == PLAN.size()
                  && SHELL.command(host, "qm", "status", "100").run().out().contains("running"));
      assertThat(LAB.run(host, "cat", "/run/qemu-server/100.pid")).as(daemon).isEqualTo(guest);
    }
  }

  /** As an update of its package does. */
  @Test
  @Order(4)
  void restartingCorosyncResetsNoNodeAndStopsNoGuest() {
    LabNode host = host();
    List<Optional<ProcessId>> before = LAB.hosts();
    String guest = LAB.run(host, "cat", "/run/qemu-server/100.pid");
    LAB.run(host, "systemctl", "restart", "corosync");
    waitForAllMembers();
    assertThat(LAB.hosts()).as("no host was reset").isEqualTo(before);
    assertThat(LAB.run(host, "cat", "/run/qemu-server/100.pid")).isEqualTo(guest);
  }

  private static LabNode host() {
    return PLAN.nodes().stream()
        .filter(SHELL::on)
        .filter(node -> SHELL.command(node, "test", "-e", "/run/qemu-server/100.pid").run().ok())
        .findFirst()
        .orElseThrow();
  }

  @Test
  @Order(5)
  void oneLinkIsEnough() {
    LAB.cuts.add(List.of(new Cut(NODE3, Network.LINK0, false)));
    Waiting.pause(Duration.ofSeconds(5));
    Members members = CLUSTER.members(NODE3);
    LAB.cuts.heal(Optional.empty());
    assertThat(members.quorate()).isTrue();
    assertThat(members.online()).hasSize(3);
  }

  @Test
  @Order(6)
  void anIsolatedNodeIsFencedAndItsGuestRunsWhereItsReplicaIsWithoutForeignWrites()
      throws IOException {
    LabNode isolated = host();
    LabNode keeper =
        PLAN.nodes().stream().filter(n -> !n.equals(isolated)).findFirst().orElseThrow();
    replicate(isolated, keeper);
    LAB.cuts.add(
        List.of(new Cut(isolated, Network.LINK0, false), new Cut(isolated, Network.LINK1, false)));
    LAB.waitFor(
        "the guest on the node of its replica",
        keeper,
        () ->
            !SHELL.on(isolated)
                && SHELL.command(keeper, "test", "-e", "/run/qemu-server/100.pid").run().ok());
    LAB.cuts.heal(Optional.empty());
    var unused = new SupervisorClient(PATHS).power(Operation.ON, isolated);
    waitForAllMembers();
    Path disk = PATHS.shared().resolve("images/100/vm-100-disk-0.raw");
    assertThat(DiskRecord.read(disk).orElseThrow().violations()).isZero();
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

  /** What the lost node had is kept until somebody frees it; then the job and its disk go. */
  private static void theReplicaTurnsRound(LabNode from, LabNode to) {
    LAB.waitFor("what the lost node had", from, () -> conflicts(to).size() == 1);
    LAB.waitFor("the way back of the replica", from, () -> isWhole(from));
    LAB.run(to, "pvesm", "free", conflicts(to).getFirst());
    LAB.run(from, "pvesr", "delete", "100-0");
    LAB.run(from, "qm", "set", "100", "--delete", "virtio1");
    LAB.run(from, "qm", "disk", "unlink", "100", "--idlist", "unused0", "--force", "1");
  }

  /** Corosync lets nobody in who has an older corosync.conf. */
  @Test
  @Order(7)
  void aNodeThatWasOffWhileTheClusterChangedItsConfigurationComesBackByItself() {
    LabNode member = host();
    LabNode away = PLAN.nodes().stream().filter(n -> !n.equals(member)).findFirst().orElseThrow();
    SupervisorClient supervisor = new SupervisorClient(PATHS);
    var off = supervisor.power(Operation.OFF, away);
    String change =
        "cd /etc/pve && sed 's/config_version: 5/config_version: 6/' corosync.conf > conf.new"
            + " && mv conf.new corosync.conf";
    LAB.waitFor(
        "the configuration's new version",
        member,
        () -> SHELL.command(member, "sh", "-c", change).run().ok());
    LAB.waitFor(
        "the return of " + away.name(),
        member,
        () -> {
          if (!SHELL.on(away)) { // the others may fence it a moment after it was switched on
            var on = supervisor.power(Operation.ON, away);
          }
          return CLUSTER.members(member).online().size() == PLAN.size();
        });
    assertThat(LAB.run(away, "cat", "/etc/corosync/corosync.conf")).contains("config_version: 6");
    assertThat(LAB.run(away, "cat", "/etc/corosync/corosync.conf.version-5"))
        .contains("config_version: 5");
  }

  @Test
  @Order(8)
  void aRemovedNodeLeavesNothingBehindStaysOutAndJoinsAnewWithAToken() {
    LabNode gone = PLAN.nodes().stream().filter(LabTest::hasNoGuest).findFirst().orElseThrow();
    LabNode member = PLAN.nodes().stream().filter(n -> !n.equals(gone)).findFirst().orElseThrow();
    SupervisorClient supervisor = new SupervisorClient(PATHS);
    var off = supervisor.power(Operation.OFF, gone);
    LAB.waitFor(
        "the removal of " + gone.name(),
        member,
        () -> SHELL.command(member, "pvecm", "delnode", gone.name()).run().ok());
    assertThat(LAB.run(member, "sh", "-c", "ls /etc/pve/nodes; cat /etc/pve/ha/fence.cfg"))
        .doesNotContain(gone.name());
    var on = supervisor.power(Operation.ON, gone);
    LAB.waitFor(
        gone.name() + " to say why it stays outside",
        gone,
        () ->
            SHELL.on(gone)
                && SHELL.command(gone, "pvecm", "status").run().err().contains("was removed"));
    var joined =
        SHELL
            .command(gone, "pvecm", "add", "-")
            .reading(LAB.run(member, "pvecm", "join-token"))
            .within(LIMIT)
            .check();
    waitForAllMembers();
    whatItKeptOfTheKeysIsMadeWorthless(member);
  }

  private static void whatItKeptOfTheKeysIsMadeWorthless(LabNode member) {
    String before = LAB.run(member, "cat", "/etc/pve/pve-root-ca.pem");
    LAB.run(member, "pvecm", "updatecerts", "--renew-authority");
    assertThat(LAB.run(member, "cat", "/etc/pve/pve-root-ca.pem"))
        .hasSameSizeAs(before)
        .isNotEqualTo(before);
    for (LabNode node : PLAN.nodes()) {
      assertThat(LAB.run(member, "pvesh", "get", "/nodes/" + node.name() + "/status"))
          .contains("uptime");
    }
  }

  private static boolean hasNoGuest(LabNode node) {
    String guests = "/etc/pve/nodes/" + node.name() + "/qemu-server";
    return SHELL.command(NODE1, "ls", guests).run().out().isBlank();
  }

  @Test
  @Order(9)
  void linksMoveWhileTheRingStays() {
    String ring = ring();
    LAB.run(NODE1, "pvecm", "link", "add", "2", "--network", "10.70.3.0/24");
    LAB.run(NODE1, "pvecm", "link", "change", "1", "--network", "10.70.2.0/24");
    LAB.run(NODE3, "pvecm", "link", "remove", "0");
    assertThat(LAB.run(NODE1, "pvecm", "link", "list"))
        .containsPattern("1 +node3 +10.70.2.3 +yes")
        .containsPattern("2 +node3 +10.70.3.3 +yes")
        .doesNotContain("10.70.0.", "10.70.1.");
    assertThat(ring()).as("no node was lost for a moment").isEqualTo(ring);
  }

  private static String ring() {
    return LAB.run(NODE1, "pvecm", "status")
        .lines()
        .filter(line -> line.startsWith("Ring ID:"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  @Order(10)
  void aCrashedSupervisorIsReplacedWhileTheNodesGoOn() throws IOException {
    List<Optional<ProcessId>> before = LAB.hosts();
    ProcessId.read(PATHS.supervisorPid()).orElseThrow().kill();
    Waiting.pause(Duration.ofSeconds(1));
    var unused = new BringUp(PATHS, PROGRESS).up(Optional.empty(), false);
    assertThat(new SupervisorClient(PATHS).status().nodes()).allMatch(node -> node.on());
    assertThat(LAB.hosts()).isEqualTo(before);
    waitForAllMembers();
  }

  @Test
  @Order(11)
  void downLeavesNothingAlsoAfterACrashOfTheSupervisor() throws IOException {
    ProcessId.read(PATHS.supervisorPid()).orElseThrow().kill();
    assertThat(new Removal(PATHS).down()).isTrue();
    assertThat(Processes.marked())
        .noneMatch(process -> process.stateDirectory().equals(PATHS.state()));
    assertThat(Namespaces.existing()).isEmpty();
    assertThat(Files.readString(Path.of("/proc/self/mounts"))).doesNotContain("lab-state");
    assertThat(new Removal(PATHS).down()).as("a second time").isFalse();
  }
}
