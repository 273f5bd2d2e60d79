package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.lab.ceph.LabCeph;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.network.Cut;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.supervisor.SupervisorClient;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/**
 * The commands of docs/start/three-nodes.md build a Ceph cluster on the lab's nodes. Each scenario
 * begins with that cluster healthy and a guest without HA running on it.
 */
@Tag(Suite.CEPH)
class CephOnThreeNodesTest {
  private static final Duration LIMIT = Duration.ofMinutes(4);

  @RegisterExtension
  static final TestLab LAB = new TestLab("ceph-state", 3, LIMIT).freshAfterFailure();

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final LabNode NODE3 = LAB.node("node3");
  private static final HeartbeatGuest GUEST = LAB.guest();
  private static final RecordOnCeph RECORD = new RecordOnCeph(LAB);
  private static final LabCeph CEPH = new LabCeph(LAB.plan, LAB.paths, LAB.progress);
  private static final LabFaults FAULTS = new LabFaults(LAB);

  /** Longer than Ceph keeps the watch of a silent client, and than a watchdog waits. */
  private static final Duration OUTAGE = Duration.ofSeconds(45);

  private static final String FENCE_DEVICES = "/etc/pve/ha/fence.cfg";

  /** In the output of {@code ceph pg stat}. */
  private static final Pattern ALL_CLEAN = Pattern.compile("(\\d+) pgs: \\1 active\\+clean;");

  /** As {@code fencing.ceph.HostDaemons} reads it. */
  private static final DateTimeFormatter STAMP =
      DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSSSSZ", Locale.ROOT);

  private static String ceph(LabNode node, String... words) {
    String[] argv = new String[words.length + 3];
    argv[0] = "ceph";
    argv[1] = "--connect-timeout";
    argv[2] = "20";
    System.arraycopy(words, 0, argv, 3, words.length);
    return LAB.run(node, argv);
  }

  @BeforeEach
  void aGuestRunsOnCeph() throws IOException {
    if (!LAB.shell.command(NODE1, "test", "-e", "/etc/pve/ceph.conf").run().ok()) {
      theGuidesCommandsBuildCeph();
    }
    if (GUEST.host().isEmpty()) {
      GUEST.create(NODE1, "ceph-pool");
      LAB.run(NODE1, "qm", "start", "100");
      LAB.waitFor("the guest's record", NODE1, () -> RECORD.later(NODE1, 0));
      awaitDatagramsOf(record().boot());
    }
  }

  private static void theGuidesCommandsBuildCeph() throws IOException {
    TypedLines.type(LAB, "three-nodes.md", 16, printed -> {});
    assertThat(ceph(NODE1, "quorum_status")).contains("\"quorum\":[0,1,2]");
    assertThat(ceph(NODE1, "osd", "stat")).contains("3 up", "3 in");
    assertThat(LAB.run(NODE2, "qm", "status", "200")).contains("running");
    LAB.run(NODE2, "ha-manager", "remove", "vm:200");
    LAB.run(NODE2, "qm", "stop", "200");
    LAB.run(NODE2, "qm", "destroy", "200");
    assertThat(LAB.run(NODE3, "pvesm", "list", "ceph-pool")).doesNotContain("vm-200");
  }

  @Test
  void theGuidesHealthScriptRunsAsPrinted() {
    String script =
        """
        pvecm status; ha-manager status; ceph health detail; ceph osd tree; pvesr status
        pvesh get /nodes/node1/status --output-format json | jq '{cpu: .cpu, memory_used: (.memory.used/.memory.total*100|round), uptime: .uptime}'
        """;
    assertThat(LAB.run(NODE2, "bash", "-e", "-o", "pipefail", "-c", script))
        .contains("Quorate:", "quorum OK", "HEALTH_", "osd.2", "JobID")
        .containsPattern("\"memory_used\": \\d+");
    LAB.waitFor(
        "the check 'ceph' to have a result",
        NODE2,
        () ->
            Pattern.compile("(?m)^ceph +(OK|WARNING) ")
                .matcher(LAB.shell.command(NODE2, "quorate", "doctor").run().out())
                .find());
  }

  @Test
  void theOsdMapHasTheFlagsWhereTheRecoveryReadsThem() {
    String deviceClass = CEPH.ask(NODE1, "osd", "crush", "class", "ls").get(0).asString();
    String flags = "ceph osd %1$s nodown && ceph osd %1$s-group noup osd.2 node3 " + deviceClass;
    type(NODE1, flags.formatted("set"));
    JsonNode map = CEPH.ask(NODE1, "osd", "dump");
    type(NODE1, flags.formatted("unset"));
    assertThat(map.path("flags_set").valueStream().map(JsonNode::asString)).contains("nodown");
    for (String list :
        List.of("/osds/2/state", "/crush_node_flags/node3", "/device_class_flags/" + deviceClass)) {
      assertThat(map.at(list).valueStream().map(JsonNode::asString)).as(list).contains("noup");
    }
  }

  @Test
  void aValidationFindsNoFault() {
    LabValidation validation = LabValidation.run(LAB, NODE1, "");
    validation.assertFailures();
    assertThat(validation.lines("passed"))
        .anyMatch(line -> line.matches("network .*ceph-public.*"))
        .filteredOn(line -> line.startsWith("same-storage") || line.startsWith("shared-write"))
        .hasSizeGreaterThanOrEqualTo(4);
    assertThat(validation.lines("not-tested")).anyMatch(line -> line.contains("no image locks"));
  }

  /** The command of docs/guide/fencing.md, and what {@code pveceph init} does instead. */
  @Test
  void theReadLeasesAreShortened() {
    String option = "osd_pool_default_read_lease_ratio";
    assertThat(type(NODE1, "ceph tell osd.0 config get " + option)).contains("\"0.5");
    type(NODE1, "ceph config set osd " + option + " 0.5");
    assertThat(type(NODE1, "ceph config get osd.0 " + option)).startsWith("0.5");
    type(NODE1, "ceph config rm osd " + option);
  }

  private static void awaitDatagramsOf(String boot) {
    LAB.waitFor(
        "the guest's heartbeat",
        NODE1,
        () ->
            new SupervisorClient(LAB.paths)
                .heartbeats().beats().stream().anyMatch(beats -> beats.boot().equals(boot)));
  }

  private static void awaitHealthyCeph() {
    LAB.waitFor(
        "all monitors, OSDs and placement groups",
        NODE1,
        () ->
            ceph(NODE1, "quorum_status").contains("\"quorum\":[0,1,2]")
                && ceph(NODE1, "osd", "stat").contains("3 up")
                && ALL_CLEAN.matcher(ceph(NODE1, "pg", "stat")).find());
  }

  private static void placeGuestOn(LabNode node) {
    LabNode host = GUEST.host().orElseThrow();
    if (!host.equals(node)) {
      LAB.run(host, "qm", "migrate", "100", node.name(), "--online");
    }
  }

  private static void addToHa(LabNode host) {
    GUEST.makeHighlyAvailable(host);
    awaitStartedOn(host);
  }

  private static void awaitStartedOn(LabNode host) {
    LAB.waitFor(
        "the guest under HA on " + host.name(),
        NODE1,
        () -> status(NODE1).contains("vm:100 (" + host.name() + ", started)"));
  }

  /** After a node is back: restores what scenarios begin with. */
  private static void restore() {
    LAB.awaitNoHolds();
    LAB.waitFor("the node's return", NODE1, () -> !status(NODE1).contains(" lost ("));
    LAB.run(NODE1, "ha-manager", "remove", "vm:100");
    LAB.waitFor("the guest without HA", NODE1, () -> !status(NODE1).contains("vm:100"));
    CEPH.awaitHealthy(); // and the node's clients are no longer blocklisted
  }

  /** The beginning of the guest's disk, read by another node. */
  private static DiskRecord record() throws IOException {
    return RECORD.read(NODE1);
  }

  @Test
  void aGuestMovesAndOutlivesTheLossOfAnOsdAndAMonitor() throws IOException {
    placeGuestOn(NODE1);
    String boot = record().boot();
    assertThat(LAB.run(NODE1, "qm", "migrate", "100", "node2", "--online"))
        .contains("migration finished successfully");
    assertThat(GUEST.host()).contains(NODE2);
    LAB.run(NODE3, "pveceph", "stop");
    LAB.waitFor("the lost OSD", NODE1, () -> ceph(NODE1, "osd", "stat").contains("2 up"));
    LAB.waitFor(
        "the lost monitor",
        NODE1,
        () -> ceph(NODE1, "quorum_status").matches("(?s).*\"quorum\":\\[\\d,\\d].*"));
    long before = record().counter();
    LAB.waitFor("the guest's next records", NODE2, () -> RECORD.later(NODE1, before));
    assertThat(record().boot()).isEqualTo(boot);
    assertThat(record().violations()).isZero();
    // With a second OSD down, the guest's I/O would block.
    assertThat(LAB.shell.command(NODE2, "pveceph", "stop", "--service", "osd").run())
        .satisfies(refused -> {
          assertThat(refused.ok()).isFalse();
          assertThat(refused.err()).contains("without blocking guest I/O");
        });
    LAB.run(NODE3, "pveceph", "start");
    awaitHealthyCeph();
  }

  private static long logged(String ending, LabNode... nodes) {
    return Stream.of(nodes)
        .flatMap(node -> LAB.run(node, "cat", "/var/log/quorate/quorate-ha.log").lines())
        .filter(line -> line.endsWith(ending))
        .count();
  }

  private static long electionsCalled() {
    return logged("called an election", NODE1, NODE3);
  }

  /** Whether Ceph was told that the node's OSD is dead, since that OSD last started. */
  private static boolean isDeclaredDead(LabNode node) {
    JsonNode map = CEPH.ask(NODE1, "osd", "dump");
    int osd = LAB.plan.nodes().indexOf(node);
    return map.get("osd_xinfo").get(osd).get("dead_epoch").asLong()
        > map.get("osds").get(osd).get("up_from").asLong();
  }

  @Test
  void aLostNodeWithoutHaGuestsHasItsOsdMarkedDownAndNoClientWaitsForItsMonitor()
      throws IOException {
    placeGuestOn(NODE1);
    // Ceph's clients close their connections after 30 s. This one would stay open for ever.
    String idle = "exec 3<>/dev/tcp/%s/3300; cat <&3".formatted(NODE3.address(Network.STORAGE));
    CompletableFuture<Command.Finished> client =
        CompletableFuture.supplyAsync(
            LAB.shell.command(NODE2, "bash", "-c", idle).within(LIMIT)::run,
            Thread::startVirtualThread);
    LAB.waitFor(
        "a connection to the monitor",
        NODE2,
        () -> LAB.run(NODE2, "ss", "--tcp", "--processes").contains("\"cat\""));
    long marks = logged("ceph osd down 2", NODE1, NODE2);
    Instant beforeTheCut = Instant.now();
    FAULTS.cutPower(NODE3);
    assertThat(client.join().err()).contains("connection abort");
    LAB.waitFor("the lost OSD", NODE1, () -> ceph(NODE1, "osd", "stat").contains("2 up"));
    long before = record().counter();
    LAB.waitFor("the guest's next records", NODE1, () -> RECORD.later(NODE1, before));
    assertThat(logged("ceph osd down 2", NODE1, NODE2)).isEqualTo(marks + 1);
    assertThat(isDeclaredDead(NODE3)).isFalse();
    String down = CEPH.ask(NODE1, "osd", "dump").at("/osd_xinfo/2/down_stamp").asString();
    assertThat(OffsetDateTime.parse(down, STAMP).toInstant())
        .isBetween(beforeTheCut, Instant.now());
    assertThat(ceph(NODE1, "osd", "blocklist", "ls")).doesNotContain(":0/0");
    FAULTS.rejoin(NODE3);
    awaitHealthyCeph();
  }

  @Test
  void itStartsElsewhereWhenItsNodeIsLost() throws IOException {
    placeGuestOn(NODE2);
    addToHa(NODE2);
    String boot = record().boot();
    long elections = electionsCalled();
    FAULTS.cutPower(NODE2);
    LAB.waitFor(
        "the guest elsewhere",
        NODE1,
        () -> GUEST.host().filter(node -> !node.equals(NODE2)).isPresent());
    LAB.waitFor("its new boot's record", NODE1, () -> RECORD.anotherBoot(NODE1, boot));
    assertThat(record().violations()).isZero();
    awaitDatagramsOf(record().boot());
    assertThat(isDeclaredDead(NODE2)).isTrue();
    assertThat(electionsCalled()).isGreaterThan(elections);
    LabNode host = GUEST.host().orElseThrow();
    assertThat(LAB.run(host, "grep", "-r", "former instance", "/var/log/pve/tasks"))
        .contains("removing the lock");
    FAULTS.rejoin(NODE2);
    restore();
  }

  @Test
  void anOutageOfAllNetworksOnlyPausesTheGuest() throws IOException {
    LabNode host = GUEST.host().orElseThrow();
    addToHa(host);
    LAB.waitFor(
        "the armed watchdog",
        host,
        () -> status(host).contains("watchdog " + host.name() + " (armed by"));
    String boot = record().boot();
    List<Optional<ProcessId>> hosts = LAB.hosts();

    LAB.cuts.add(LAB.plan.nodes(), List.of(Network.values()));
    Waiting.pause(OUTAGE);
    assertThat(LAB.hosts()).as("no host was reset during the outage").isEqualTo(hosts);
    assertThat(LAB.holds.on(host)).as("held guests").containsExactly(GUEST.service());
    FAULTS.healLinks();
    FAULTS.awaitAllMembers();
    LAB.awaitNoHolds();

    assertThat(LAB.holds.last(host, GUEST.service()).map(HoldRecords.Ended::reason))
        .as("why the guest was not resumed")
        .contains("");
    CEPH.awaitHealthy();
    long before = record().counter();
    LAB.waitFor("the guest's next records", host, () -> RECORD.later(NODE1, before));
    assertThat(record().boot()).as("the boot id after the outage").isEqualTo(boot);
    assertThat(record().violations()).as("foreign writes").isZero();
    assertThat(LAB.hosts()).as("no host was reset").isEqualTo(hosts);
    restore();
  }

  @Test
  void cephRefusesALostNodeWhosePowerNobodyCuts() throws IOException {
    addToHa(GUEST.host().orElseThrow());
    String fenceDevices = LAB.run(NODE1, "cat", FENCE_DEVICES);
    LAB.run(NODE1, "rm", FENCE_DEVICES);
    // A lost manager is waited for; the records are read by node1.
    LabNode host = status(NODE1).contains("master node3 ") ? NODE2 : NODE3;
    if (!GUEST.host().equals(Optional.of(host))) {
      LAB.run(NODE1, "ha-manager", "migrate", "vm:100", host.name());
    }
    awaitStartedOn(host);
    String boot = record().boot();
    // A node that answers the others is not fenced.
    LAB.run(
        host,
        "nft",
        "table inet silent { chain in { type filter hook input priority 0; udp dport 5413 drop; }; }");
    LAB.cuts.add(List.of(new Cut(host, Network.LINK0, false), new Cut(host, Network.LINK1, false)));
    LAB.waitFor(
        "the guest elsewhere",
        NODE1,
        () -> status(NODE1).matches("(?s).*vm:100 \\((?!" + host.name() + ")node., started\\).*"));
    assertThat(status(NODE1))
        .contains("ledger " + host.name() + " lost", "its HA guests are fenced by storage");
    assertThat(ceph(NODE1, "osd", "blocklist", "ls")).contains(":0/0");
    LAB.waitFor("its new boot's record", NODE1, () -> RECORD.anotherBoot(NODE1, boot));
    assertThat(ceph(NODE1, "osd", "stat")).as("its OSD still serves").contains("3 up");
    assertThat(isDeclaredDead(host)).isFalse();
    LAB.run(host, "nft", "delete table inet silent");
    LAB.cuts.heal(Optional.empty());
    LAB.waitFor(
        "Ceph taking the node again",
        NODE1,
        () -> !ceph(NODE1, "osd", "blocklist", "ls").contains(":0/0"));
    assertThat(record().violations()).isZero();
    LAB.shell.command(NODE1, "tee", FENCE_DEVICES).reading(fenceDevices).check();
    FAULTS.rejoin(host);
    restore();
  }

  @Test
  void aGuestsDiskMovesToCephFsAndTheGuestMovesWithoutIt() throws IOException {
    GUEST.remove();
    type(NODE1, "pveceph mds create && pveceph fs create --pg_num 8 --add-storage");
    type(NODE1, "pvesm set cephfs --fuse 1 --content images,iso,backup");
    GUEST.create(NODE1);
    type(
        NODE1,
        "qm disk unlink 100 --idlist virtio0 --force 1 && qm set 100 --virtio0 shared:0.008 && qm start 100");
    String boot = GUEST.firstBeat(NODE1);

    type(NODE1, "qm move-disk 100 virtio0 ceph-pool --delete 1");
    type(NODE1, "qm move-disk 100 virtio0 cephfs --delete 1 --format qcow2");
    assertThat(type(NODE3, "pvesm list cephfs")).contains("cephfs:100/vm-100-disk-0.qcow2");
    type(NODE1, "qm snapshot 100 first && qm delsnapshot 100 first");
    type(NODE1, "qm migrate 100 node2 --online");
    type(NODE2, "qm move-disk 100 virtio0 shared --delete 1 --format raw");

    LAB.awaitBeats(GUEST, NODE2);
    assertThat(LAB.record(GUEST).boot()).isEqualTo(boot);
    assertThat(LAB.record(GUEST).violations()).isZero();
    assertThat(type(NODE3, "pvesm list cephfs && pvesm list ceph-pool")).doesNotContain("vm-100");

    assertThat(type(NODE3, "cat /proc/mounts")).contains("/mnt/pve/cephfs");
    type(NODE1, "pvesm remove cephfs");
    LAB.waitFor(
        "the end of the mount",
        NODE3,
        () -> !type(NODE3, "cat /proc/mounts").contains("/mnt/pve/cephfs"));

    GUEST.remove();
    type(NODE1, "pveceph mds destroy node1 && pveceph fs destroy cephfs --remove-pools 1");
    assertThat(ceph(NODE1, "osd", "pool", "ls")).doesNotContain("cephfs");
  }

  private static String type(LabNode node, String line) {
    return LAB.run(node, "sh", "-c", line);
  }

  @Test
  @DiscardsLab("Ceph is gone")
  void whatIsTakenAwayLeavesNothing() {
    LabNode host = GUEST.host().orElseThrow();
    LAB.run(host, "qm", "stop", "100");
    LAB.run(host, "qm", "destroy", "100");
    LAB.run(NODE1, "pveceph", "pool", "destroy", "vm-pool", "--remove_storages", "1");
    for (LabNode node : LAB.plan.nodes()) {
      String osd = LAB.run(node, "ls", "/var/lib/ceph/osd").strip().replace("ceph-", "");
      LAB.run(node, "pveceph", "osd", "out", osd);
      LAB.run(node, "pveceph", "stop", "--service", "osd");
      LAB.run(node, "pveceph", "osd", "destroy", osd, "--cleanup", "1");
    }
    LAB.run(NODE1, "pveceph", "mgr", "destroy", "node1");
    LAB.run(NODE2, "pveceph", "mgr", "destroy", "node2");
    LAB.run(NODE3, "pveceph", "mon", "destroy", "node3");
    LAB.run(NODE2, "pveceph", "mon", "destroy", "node2");
    for (LabNode node : List.of(NODE3, NODE2, NODE1)) {
      LAB.run(node, "pveceph", "purge");
    }
    assertThat(LAB.run(NODE1, "ls", "/etc/pve/priv", "/var/lib/ceph/mon"))
        .doesNotContain("ceph.client.admin", "ceph.mon", "ceph-node1");
  }

  private static String status(LabNode node) {
    return LAB.run(node, "ha-manager", "status");
  }
}
