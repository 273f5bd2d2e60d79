package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;
import static org.quorate.health.HealthStatus.CRITICAL;
import static org.quorate.health.HealthStatus.OK;
import static org.quorate.health.HealthStatus.UNKNOWN;
import static org.quorate.health.HealthStatus.WARNING;
import static org.quorate.health.checks.TestCluster.name;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.backup.job.BackupRecipients;
import org.quorate.backup.job.BackupReport;
import org.quorate.ceph.Health;
import org.quorate.cluster.config.ExposedKey;
import org.quorate.cluster.drift.Drift;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.clusterfs.client.DatabaseSpace;
import org.quorate.clusterfs.client.status.CompressedJson;
import org.quorate.clusterfs.client.status.GuestState;
import org.quorate.clusterfs.client.status.NodeFeature;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.containment.hold.HoldObstacle;
import org.quorate.containment.hold.HoldText;
import org.quorate.corosync.conf.ConfiguredVotes;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.firewall.node.FirewallProblem;
import org.quorate.firewall.node.FirewallReport;
import org.quorate.firewall.node.FirewallStatus;
import org.quorate.ha.HaEvent;
import org.quorate.ha.explain.DecisionText;
import org.quorate.ha.explain.PastDecision;
import org.quorate.ha.files.DecisionLogJson;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.ha.files.FenceDrills;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.StartReportJson;
import org.quorate.ha.loss.NodeInterfaces;
import org.quorate.ha.manage.live.Evacuation;
import org.quorate.ha.manage.report.HaInsights;
import org.quorate.ha.shutdown.ShutdownPhase;
import org.quorate.ha.status.StartReport;
import org.quorate.ha.watchdog.WatchdogState;
import org.quorate.health.CheckOutcome;
import org.quorate.health.Finding;
import org.quorate.health.HealthReport;
import org.quorate.health.HealthStatus;
import org.quorate.health.alert.Alert;
import org.quorate.health.alert.Alerts;
import org.quorate.health.incident.Incident;
import org.quorate.health.node.NodeReport;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.FileNotice;
import org.quorate.model.json.JsonData;
import org.quorate.notifications.EventType;
import org.quorate.notifications.Notification;
import org.quorate.notifications.Severity;
import org.quorate.notifications.queue.Delivery;
import org.quorate.storage.BackupName;
import org.quorate.tree.FormerGuests;
import org.quorate.tree.replication.ReplicaTimes;
import tools.jackson.databind.json.JsonMapper;

/** Each check reports what is broken, once, and only for as long as it is broken. */
class ChecksTest {
  private static final String QDEVICE =
      "device {\nmodel: net\nvotes: 1\nnet {\nhost: witness\nalgorithm: ffsplit\n}\n}\n";
  private static final String ABSENT = "\"status\":\"unknown\",\"absent\":70";
  private static final String DAILY = "vzdump: daily\n\tschedule 02:00\n\tall 1\n\tstorage nas\n";

  /** Nothing is sent to it, because the queue does not run. */
  private static final String TARGET =
      "gotify: phone\n\tserver https://phone.invalid\n\nmatcher: all\n\ttarget phone\n";

  @TempDir Path directory;
  private TestCluster cluster;

  @BeforeEach
  void threeNodes() throws IOException {
    cluster = new TestCluster(directory.resolve("three"), 3);
    cluster.write("notifications.cfg", TARGET);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void twoNodes() throws IOException {
    cluster.close();
    cluster = new TestCluster(directory.resolve("two"), 2);
    cluster.write("notifications.cfg", TARGET);
  }

  private CheckOutcome outcome(String check) throws Exception {
    return cluster.check(check).checks().getFirst().outcome();
  }

  private void is(String check, HealthStatus status) throws Exception {
    CheckOutcome outcome = outcome(check);
    assertThat(outcome.status()).as("%s: %s", check, outcome).isEqualTo(status);
  }

  private List<String> causes() throws Exception {
    return cluster.check().findings().stream().map(Finding::id).toList();
  }

  /** The fault causes this finding, and no other in any check. */
  private void comesAndGoes(
      String id, HealthStatus status, String title, Executable fault, Executable repair)
      throws Throwable {
    String check = id.substring(0, id.indexOf('/'));
    is(check, OK);
    fault.execute();
    assertThat(cluster.check().findings())
        .singleElement()
        .satisfies(finding -> {
          assertThat(finding.id()).isEqualTo(id);
          assertThat(finding.status()).isEqualTo(status);
          assertThat(finding.title().text()).contains(title);
          assertThat(finding.remedy().text()).endsWith(".");
        });
    repair.execute();
    is(check, OK);
  }

  private void certificates(Instant issued, int... nodes) throws IOException {
    for (int id : nodes) {
      new ClusterKeys(cluster.tree.root()).replace(name(id), List.of("127.0.0.1"), issued);
    }
  }

  @Test
  void aHealthyClusterPassesEveryCheck() throws Exception {
    certificates(cluster.now, 1, 2, 3);
    assertThat(cluster.check().checks())
        .hasSize(33)
        .allSatisfy(entry -> assertThat(entry.outcome().status()).as("%s", entry).isEqualTo(OK));
    assertThat(outcome("quorum").text())
        .isEqualTo("quorate with 3 of 3 nodes; tolerates 1 node failure");
  }

  @Test
  void whatIsNotInEffectIsAFinding() throws Exception {
    for (Drift.Kind kind : Drift.Kind.values()) {
      cluster.hosts.forEach(host -> host.drift = Optional.of(List.of(new Drift(kind, "7"))));
      assertThat(outcome("applied").findings()).hasSize(kind.name().startsWith("SHARED") ? 1 : 3);
    }
    cluster.hosts.forEach(host -> host.drift = Optional.of(List.of()));
    is("applied", OK);
    cluster.host(2).drift = Optional.empty(); // as release 0.3.0 reports
    is("applied", UNKNOWN);
    assertThat(cluster.module.monitor().current("applied").checks()).hasSize(1);
  }

  @Test
  void aPduIsASinglePointOfFailure() throws Exception {
    String one = "device pdu fence_apc ip=192.0.2.8\nconnect pdu node=node2 plug=2\n";
    cluster.write("ha/fence.cfg", one);
    new FenceCheckFiles(cluster.files)
        .write(
            name(2),
            cluster.files.fence().of(name(2)).getFirst(),
            DeviceCheck.NEVER.after(DeviceCheck.Result.ON, 1, "node1", ""));
    is("redundancy", OK);
    assertThat(outcome("redundancy").text())
        .isEqualTo(
            "the loss of 'pdu:pdu' would leave no fence device or storage fencing for node2; connect each node to a second PDU");
    cluster.publish(2, WatchdogState.KEY, "standby, none; profile fast");
    is("redundancy", WARNING);
    cluster.write("ha/fence.cfg", one + "connect pdu node=node3 plug=3\n");
    assertThat(outcome("redundancy").findings())
        .extracting(found -> found.title().text())
        .containsExactly("the loss of 'pdu:pdu' would cost quorum");
  }

  @Test
  void aSingleLinkIsNamedButIsNoFinding() throws Exception {
    cluster.write(
        "corosync.conf",
        cluster
            .tree
            .read("corosync.conf")
            .orElseThrow()
            .replaceAll("ring0_addr: a(.)\nring1_addr: b.", "ring0_addr: 192.0.2.$1"));
    is("redundancy", OK);
    assertThat(outcome("redundancy").text()).contains("'network:link0' would cost quorum");
    cluster.unpublish(3, NodeInterfaces.KEY);
    is("redundancy", HealthStatus.UNKNOWN);
  }

  @Test
  void quorumIsLost() throws Exception {
    cluster.quorate = cluster.host(2).member = cluster.host(3).member = false;
    assertThat(outcome("quorum").findings())
        .extracting(Finding::status, found -> found.title().text())
        .containsExactly(tuple(CRITICAL, "node node1 has no quorum: it cannot reach node2, node3"));
    cluster.quorate = cluster.host(2).member = cluster.host(3).member = true;
    is("quorum", OK);
  }

  private Finding only(String check) throws Exception {
    List<Finding> findings = outcome(check).findings();
    assertThat(findings).hasSize(1);
    return findings.getFirst();
  }

  @Test
  void aNodeWithoutQuorumNamesTheHaGuestsThatItHasStopped() throws Exception {
    cluster.write("nodes/node1/qemu-server/200.conf", "name: db\n");
    cluster.write("nodes/node1/qemu-server/201.conf", "name: plain\n");
    cluster.write("ha/resources.cfg", "vm: 100\n\tstate started\n\nvm: 200\n\tstate started\n");
    cluster.publish(1, PublishedStatus.GUESTS, "{\"200\":{\"status\":\"running\"}}");
    cluster.quorate = cluster.host(2).member = cluster.host(3).member = false;
    assertThat(only("quorum").affected().guests()).isEmpty();
    cluster.publish(1, PublishedStatus.GUESTS, "{}");
    assertThat(only("quorum").affected().line())
        .isEqualTo("HA guests that are stopped on this node: VM 200 (db).\n");
    assertThat(only("quorum").remedy().text())
        .startsWith("A node without quorum stops its HA guests");
  }

  @Test
  void anOfflineNodeNamesItsGuestsToThoseWhoMaySeeThem() throws Exception {
    cluster.write("nodes/node2/lxc/200.conf", "hostname: was-stopped\n");
    cluster.host(2).member = false;
    assertThat(only("nodes").affected().line()).endsWith("not failed over: VM 100 (web).\n");
    assertThat(only("nodes").remedy().text()).doesNotContain("delnode");
    HealthReport report = cluster.check("nodes");
    assertThat(String.valueOf(JsonData.of(report.data(_ -> true)))).contains("name=web");
    assertThat(
            String.valueOf(JsonData.of(report.data(subject -> !subject.containsKey(Finding.VMID)))))
        .contains("node2 is offline")
        .doesNotContain("web");
    cluster.tree.remove("nodes/node2/qemu-server/100.conf");
    cluster.write("nodes/node1/qemu-server/100.conf", "name: web\n");
    assertThat(only("nodes").affected().guests()).isEmpty();
  }

  @Test
  void aMemberWithoutItsFileSystemIsTheOnlyCauseAndCountsAsFailed() throws Exception {
    cluster.host(2).fileSystemRuns = false;

    for (Duration time : List.of(Duration.ZERO, Duration.ofMinutes(1))) {
      cluster.pass(time);
      assertThat(cluster.check().findings())
          .extracting(found -> found.title().text())
          .containsExactly("quorate-clusterfs does not respond on node node2");
      assertThat(cluster.check().findings())
          .extracting(Finding::id)
          .as("alert rules for 0.3.0 match it")
          .containsExactly("nodes/silent:node2");
    }
    assertThat(outcome("ha").findings())
        .extracting(found -> found.title().text())
        .contains("vm:100 may be down: node2 is up, but its quorate-clusterfs does not respond");
    QuorumChecks quorum = new QuorumChecks(cluster.module.cluster());
    assertThat(quorum.margin()).isZero();
    assertThat(quorum.canSpare(name(1))).isFalse();
    assertThat(quorum.canSpare(name(2))).isTrue();
  }

  @Test
  void aMemberWhoseDiskHangsIsReportedWithThatReason() throws Throwable {
    comesAndGoes(
        "nodes/clusterfs:node2",
        CRITICAL,
        "node node2 refuses changes of /etc/pve: its disk hangs",
        () -> cluster.host(2).refusal = "its disk hangs",
        () -> cluster.host(2).refusal = "");
  }

  @Test
  void aHungDiskIsReportedAlthoughItsNodeKeepsWorking() throws Throwable {
    QuorumChecks quorum = new QuorumChecks(cluster.module.cluster());
    comesAndGoes(
        "nodes/clusterfs:node2",
        CRITICAL,
        "the disk that stores /etc/pve hangs on node node2",
        () -> {
          cluster.host(2).diskHangs = true;
          assertThat(quorum.canSpare(name(1))).isFalse();
          assertThat(quorum.canSpare(name(2))).isTrue();
        },
        () -> cluster.host(2).diskHangs = false);
    assertThat(quorum.canSpare(name(1))).isTrue();
  }

  @Test
  void theNodeListMarksAMemberWithoutItsClusterFileSystem() {
    cluster.host(2).fileSystemRuns = false;
    assertThat(cluster.module.cluster().resources().nodes())
        .extracting(row -> row.unresponsive())
        .containsExactly(false, true, false);
  }

  @Test
  void aNodeThatRefusesChangesLeavesTheAlertsToAnother() throws Exception {
    cluster.host(1).refusal = "its disk hangs";
    cluster.pass(Duration.ofSeconds(5));

    assertThat(cluster.module.cluster().reporting().quorate()).containsExactly(name(2), name(3));
  }

  @Test
  void maintenanceIsStuckOnAGuest() throws Exception {
    cluster.guest("lock: backup\n");
    cluster.write("nodes/node2/qemu-server/200.conf", "name: plain\n");
    cluster.publish(
        2,
        PublishedStatus.GUESTS,
        "{\"100\":{\"status\":\"running\"},\"200\":{\"status\":\"running\"}}");
    cluster.manager(
        "started",
        "\"node_status\":{\"node1\":\"online\",\"node2\":\"maintenance\",\"node3\":\"online\"},\"node_request\":{\"node2\":{\"maintenance\":1}},");
    List<Finding> findings = outcome("ha").findings();
    assertThat(findings)
        .extracting(Finding::id)
        .containsExactly("ha/maintenance-stuck:vm:100", "ha/maintenance:node2");
    assertThat(findings.getFirst().title().text())
        .startsWith("vm:100 blocks the maintenance of node node2: it is locked (backup)");
    assertThat(findings.getFirst().subject()).isEqualTo(Map.of("vmid", "100", "node", "node2"));
    assertThat(findings.getLast().affected().line()).endsWith("still run there: VM 200 (plain).\n");
    cluster.guest("");
    assertThat(only("ha").id()).isEqualTo("ha/maintenance:node2");
    cluster.write("ha/resources.cfg", "");
    assertThat(only("ha").affected().line()).endsWith("VM 100 (web), VM 200 (plain).\n");
  }

  @Test
  void anUnavailableStorageIsReportedWithItsReason() throws Exception {
    cluster.storages(3, ABSENT + ",\"reason\":\"it does not respond\"", 10);
    assertThat(only("storages").title().text())
        .isEqualTo("storage 'nas' is unavailable on node3: it does not respond");
    assertThat(only("storages").subject()).isEqualTo(Map.of("storage", "nas", "node", "node3"));
  }

  @Test
  void aJobIsNoBackupAndAMissedRunIsReportedUnlessABackupRuns() throws Exception {
    cluster.write("nodes/node1/qemu-server/200.conf", "name: db\n");
    assertThat(outcome("backups").coverage()).isEqualTo(CheckOutcome.Coverage.UNUSED);
    cluster.write("jobs.cfg", DAILY.replace("02:00", "hourly") + "\texclude 100\n");
    cluster.module.saveBackups();
    assertThat(outcome("backups").coverage()).isEqualTo(CheckOutcome.Coverage.UNTESTED);
    assertThat(outcome("backups").text())
        .isEqualTo(
            "0 of 2 guests with a current backup; 1 without a recorded backup yet; 1 in no backup job");
    cluster.pass(Duration.ofMinutes(80));
    cluster.publish(1, PublishedStatus.TASKS, "[{\"type\":\"vzdump\"}]");
    is("backups", OK);
    cluster.publish(1, PublishedStatus.TASKS, "[]");
    assertThat(only("backups").title().text()).endsWith("did not finish; none is recorded");
    assertThat(outcome("backups").text()).contains("; 1 overdue;");
  }

  @Test
  void aBackupThatIsDueIsNotCurrent() throws Exception {
    cluster.write("nodes/node1/qemu-server/200.conf", "name: db\n");
    cluster.write("jobs.cfg", DAILY.replace("02:00", "hourly") + "\texclude 100\n");
    backup("");
    cluster.pass(Duration.ofMinutes(61));
    cluster.publish(1, PublishedStatus.TASKS, "[{\"type\":\"vzdump\"}]");
    is("backups", OK);
    assertThat(outcome("backups").text()).startsWith("0 of 2 guests with a current backup; 1 due;");
  }

  @Test
  void aNewScheduleOrASecondJobHasMissedNoRun() throws Exception {
    int distantMonth = cluster.now.atZone(ZoneOffset.UTC).plusMonths(6).getMonthValue();
    String schedule = "*-" + distantMonth + "-01 00:00";
    String yearly = DAILY.replace("02:00", schedule) + "\texclude 100\n";
    String hourly = yearly.replace(schedule, "hourly");
    cluster.write("nodes/node1/qemu-server/200.conf", "name: db\n");
    cluster.publish(1, PublishedStatus.TASKS, "[]");
    for (String jobs : List.of(hourly, yearly + "\n" + hourly.replace("daily", "second"))) {
      cluster.write("jobs.cfg", yearly);
      backup("");
      cluster.pass(Duration.ofHours(3));
      cluster.write("jobs.cfg", jobs);
      is("backups", OK);
      cluster.module.saveBackups();
      is("backups", OK);
      assertThat(String.valueOf(JsonData.of(cluster.module.backupResults().data(_ -> true))))
          .doesNotContain("due=");
      cluster.pass(Duration.ofMinutes(80));
      is("backups", WARNING);
    }
  }

  @Test
  void aReplicationCannotRunWhileItsTargetIsOffline() throws Exception {
    replication(0, 0, "");
    cluster.host(3).member = false;
    assertThat(only("replication").title().text()).endsWith("cannot run: its target is offline");
    assertThat(outcome("replication").text())
        .startsWith("not checked on node3; 1 replication job; 1 with a problem");
    assertThat(causes()).containsExactly("nodes/offline:node3");
  }

  @Test
  void twoNodesNeedAQDeviceThatIsKnownToVote() throws Throwable {
    twoNodes();
    assertThat(causes()).containsExactly("quorum/margin");
    cluster.corosync(QDEVICE);
    cluster.publish(1, ConfiguredVotes.WITNESS_KEY, "1");
    is("quorum", UNKNOWN);
    is("qdevice", UNKNOWN);
    QuorumChecks quorum = new QuorumChecks(cluster.module.cluster());
    assertThat(quorum.canSpare(name(1))).isFalse();
    cluster.publish(2, ConfiguredVotes.WITNESS_KEY, "1");
    is("quorum", OK);
    assertThat(quorum.canSpare(name(1))).isTrue();
    comesAndGoes(
        "qdevice/vote",
        WARNING,
        "witness does not vote for node2",
        () -> cluster.publish(2, ConfiguredVotes.WITNESS_KEY, "0"),
        () -> cluster.publish(2, ConfiguredVotes.WITNESS_KEY, "1"));
  }

  @Test
  void twoNodesThatEachKeepQuorumAloneAreNotHealthy() throws Exception {
    twoNodes();
    cluster.corosync("two_node: 1\n");
    assertThat(causes()).containsExactly("quorum/two-node");
    assertThat(outcome("quorum").text()).doesNotContain("tolerates");
  }

  @Test
  void aLostMemberPostponesOneRoundOfChecksButNeverTwo() throws Exception {
    Duration usual = cluster.module.alerts().round();
    cluster.host(2).member = false;
    assertThat(cluster.module.alerts().round()).isLessThan(usual);
    cluster.host(3).member = false;
    assertThat(cluster.module.alerts().round()).isEqualTo(usual);
  }

  @Test
  void theChecksWaitForAFailoverButNotForEver() throws Exception {
    Duration usual = cluster.module.alerts().round();
    cluster.write(
        HaFiles.MANAGER_STATUS,
        "{\"service_status\":{\"vm:100\":{\"state\":\"started\",\"node\":\"node1\",\"uid\":\"a\"}}}");
    cluster.host(2).member = false;
    int postponed = 0;
    while (!cluster.module.alerts().round().equals(usual) && postponed < 100) {
      postponed++;
    }
    assertThat(postponed).isBetween(2, 10);
  }

  @Test
  void aLostNodeIsOneFindingWhateverItLastReported() throws Throwable {
    comesAndGoes(
        "nodes/offline:node2",
        CRITICAL,
        "node node2 is offline",
        () -> {
          cluster.storages(2, ABSENT, 99);
          cluster.host(2).clockAheadMs = 60_000;
          cluster.host(2).member = false;
          for (String state : List.of("started", "fence", "recovery")) {
            cluster.manager(state, "");
            cluster.pass(Duration.ofMinutes(1));
            assertThat(causes()).as(state).containsExactly("nodes/offline:node2");
          }
          HealthReport report = cluster.check();
          assertThat(report.effects(report.findings().getFirst()))
              .extracting(Finding::id)
              .contains("quorum/margin", "ha/vm:100");
          for (String check :
              List.of(
                  "links",
                  "clocks",
                  "names",
                  "versions",
                  "space",
                  "storages",
                  "watchdogs",
                  "guests",
                  "replication")) {
            is(check, UNKNOWN);
          }
        },
        () -> cluster.host(2).member = true);
  }

  @Test
  void aPlannedShutdownIsOneWarning() throws Throwable {
    comesAndGoes(
        "nodes/offline:node3",
        WARNING,
        "was shut down",
        () -> {
          cluster.publish(3, ShutdownPhase.KEY, "LEAVING 1");
          cluster.host(3).member = false;
          cluster.pass(Duration.ofMinutes(5));
        },
        () -> cluster.host(3).member = true);
  }

  @Test
  void aNodeStopsReporting() throws Throwable {
    comesAndGoes(
        "nodes/silent:node3",
        WARNING,
        "does not report",
        () -> {
          cluster.host(3).reports = false;
          cluster.pass(Duration.ofMinutes(1));
          is("storages", UNKNOWN);
          is("clocks", UNKNOWN);
        },
        () -> cluster.host(3).reports = true);
  }

  @Test
  void whatANodeCouldNotReadIsUnknown() throws Exception {
    cluster.host(3).readable = false;
    for (String check : List.of("links", "names", "versions", "applied", "space", "replication")) {
      assertThat(outcome(check).text()).startsWith("not checked on node3");
    }
    cluster.host(3).readable = true;
    cluster.host(3).links = List.of();
    List.of(PublishedStatus.STORAGES, PublishedStatus.GUESTS, WatchdogState.KEY)
        .forEach(key -> cluster.unpublish(3, key));
    for (String check :
        List.of("links", "space", "storages", "guests", "watchdogs", "certificates")) {
      is(check, UNKNOWN);
    }
  }

  @Test
  void aFurtherNetworkIsProposedWithoutAFinding() throws Exception {
    cluster.hosts.forEach(host -> host.devices = List.of("eno1", "eno2", "eno3"));
    is("links", OK);
    assertThat(outcome("links").text()).endsWith("'pvecm link add 2 --network 10.0.2.0/24'");
    cluster.host(3).readable = false;
    assertThat(outcome("links").summary().text()).doesNotContain("pvecm");
  }

  @Test
  void twoLinksShareABond() throws Throwable {
    comesAndGoes(
        "links/shared:node3:bond0",
        WARNING,
        "links 0, 1 use the same interface 'bond0' on node node3",
        () -> {
          cluster.host(3).devices = List.of("bond0", "bond0");
          assertThat(outcome("links").findings()).noneMatch(LinkCheck::isOutage);
        },
        () -> cluster.host(3).devices = List.of("bond0", "eno1"));
  }

  @Test
  void aCableIsCut() throws Throwable {
    comesAndGoes(
        "links/1",
        WARNING,
        "link 1 is down on node node3",
        () -> cluster.host(3).cut = Set.of(1),
        () -> cluster.host(3).cut = Set.of());
  }

  @Test
  void aClockIsWrong() throws Throwable {
    comesAndGoes(
        "clocks/node3",
        WARNING,
        "3.0 s ahead",
        () -> cluster.host(3).clockAheadMs = 3000,
        () -> cluster.host(3).clockAheadMs = 0);
    comesAndGoes(
        "clocks/node1",
        CRITICAL,
        "60.0 s behind",
        () -> cluster.host(1).clockAheadMs = -60_000,
        () -> cluster.host(1).clockAheadMs = 0);
  }

  @Test
  void aNameDoesNotResolve() throws Throwable {
    comesAndGoes(
        "names/node2",
        WARNING,
        "does not resolve",
        () -> cluster.host(2).nameProblem = "does not resolve",
        () -> cluster.host(2).nameProblem = "");
  }

  @Test
  void anUpdateIsUnfinished() throws Throwable {
    TestCluster.Host host = cluster.host(2);
    comesAndGoes(
        "versions/restart:node2",
        WARNING,
        "1.1 is installed",
        () -> host.installed = "1.1",
        () -> host.installed = "1.0");
    comesAndGoes(
        "versions/reboot:node2",
        WARNING,
        "new kernel",
        () -> host.reboot = "new kernel",
        () -> host.reboot = "");
    comesAndGoes(
        "versions/mixed",
        WARNING,
        "1.0 on node1, node3; 1.1 on node2",
        () -> host.running = host.installed = "1.1",
        () -> cluster.hosts.forEach(one -> one.running = one.installed = "1.1"));
  }

  @Test
  void aCertificateIsNotRenewed() throws Throwable {
    certificates(cluster.now, 1, 3);
    certificates(cluster.now.minus(Duration.ofDays(717)), 2);
    comesAndGoes(
        "certificates/node2:pve-ssl.pem",
        WARNING,
        "expires in 4 days",
        () -> cluster.pass(Duration.ofDays(8).plusHours(1)),
        () -> certificates(cluster.now, 2));
    cluster.pass(Duration.ofDays(3650));
    assertThat(outcome("certificates").findings())
        .hasSize(4)
        .allMatch(finding -> finding.status() == CRITICAL)
        .extracting(Finding::id)
        .containsOnlyOnce("certificates/authority");
  }

  @Test
  void aCertificateIsNotValidYet() throws Throwable {
    certificates(cluster.now, 1, 2, 3);
    comesAndGoes(
        "certificates/node2:pve-ssl.pem",
        CRITICAL,
        "is not valid yet",
        () -> certificates(cluster.now.plus(Duration.ofDays(3 * 365)), 2),
        () -> certificates(cluster.now, 2));
  }

  @Test
  void anAcmeCertificateLacksANewDomain() throws Exception {
    certificates(cluster.now, 1, 2, 3);
    ClusterKeys keys = new ClusterKeys(cluster.tree.root());
    cluster.write("nodes/node2/pveproxy-ssl.key", Files.readString(keys.key(name(2))));
    cluster.write(
        "nodes/node2/pveproxy-ssl.pem",
        "# Renewed by Quorate: ACME account default, fingerprint %s\n%s"
            .formatted(
                Fingerprint.of(keys.readCertificate(name(2))).value(),
                Files.readString(keys.certificate(name(2)))));
    cluster.write("nodes/node2/config", "acmedomain0: localhost\nacmedomain1: new.example.org\n");
    assertThat(outcome("certificates").findings())
        .extracting(found -> found.title().text())
        .contains("the certificate of node node2 lacks its ACME domains new.example.org");
  }

  @Test
  void aRemovedNodeStillHasTheKeys() throws Throwable {
    certificates(cluster.now, 1, 2, 3);
    Path etcPve = cluster.tree.root();
    comesAndGoes(
        "certificates/renewal",
        WARNING,
        "old keys are still valid",
        () -> ExposedKey.markAll(etcPve, name(4)),
        () -> {
          for (ExposedKey key : ExposedKey.values()) {
            key.replacedAfter(etcPve, key.removal(etcPve));
          }
        });
  }

  private void fill(int node, int percent) {
    cluster.host(node).used = percent;
    cluster.storages(node, TestCluster.NAS, percent);
  }

  @Test
  void aRootDiskFillsWithTheStorageOnIt() throws Throwable {
    comesAndGoes("space/root:node2", WARNING, "is 91 % full", () -> fill(2, 91), () -> fill(2, 89));
    comesAndGoes(
        "space/root:node2", CRITICAL, "is 98 % full", () -> fill(2, 98), () -> fill(2, 10));
  }

  private void nas(String status) {
    List.of(1, 2, 3).forEach(id -> cluster.storages(id, status, 10));
  }

  @Test
  void anIscsiStorageIsNotReportedAsFull() throws Throwable {
    String full =
        TestCluster.STORAGES.formatted("node1", "\"status\":\"available\",\"disk\":1000", 10);
    for (String type : List.of("iscsi", "iscsidirect", "lvm")) {
      cluster.publish(1, PublishedStatus.STORAGES, full.replace("nfs", type));
      assertThat(outcome("space").findings()).as(type).hasSize(type.equals("lvm") ? 1 : 0);
    }
  }

  @Test
  void aSharedStorageIsOneFindingForAllNodes() throws Throwable {
    comesAndGoes(
        "space/storage:nas",
        WARNING,
        "'nas' is 95 % full",
        () -> nas("\"status\":\"available\",\"disk\":950"),
        () -> nas(TestCluster.NAS));
    comesAndGoes(
        "storages/nas",
        CRITICAL,
        "unavailable on node1, node2, node3",
        () -> nas(ABSENT),
        () -> nas(TestCluster.NAS));
  }

  private void ceph(String... codes) {
    cluster.ceph =
        () ->
            Optional.of(
                Stream.of(codes)
                    .map(code -> new Health(code, false, code, Message.verbatim("See 'ceph -s'.")))
                    .toList());
  }

  @Test
  void cephReportsCausesAndNotTheirEffects() throws Throwable {
    comesAndGoes(
        "ceph/OSD_DOWN", WARNING, "OSD_DOWN", () -> ceph("PG_DEGRADED", "OSD_DOWN"), this::ceph);
    comesAndGoes(
        "ceph/OSD_NEARFULL",
        WARNING,
        "OSD_NEARFULL",
        () -> ceph("POOL_NEARFULL", "OSD_NEARFULL"),
        this::ceph);
    ceph("PG_DEGRADED", "OSD_DOWN", "OSD_HOST_DOWN", "MON_DOWN");
    cluster.host(3).member = false;
    assertThat(causes()).containsExactly("nodes/offline:node3");
  }

  @Test
  void anUnreachableCephSaysNothingAboutItsOtherFindings() throws Throwable {
    comesAndGoes(
        "ceph/unreachable",
        CRITICAL,
        "does not respond",
        () -> {
          cluster.ceph =
              () -> {
                throw new IOException("timed out");
              };
          assertThat(outcome("ceph").failed()).isTrue();
        },
        this::ceph);
  }

  @Test
  void aMutedCephCheckIsNoFinding() {
    assertThat(
            CephCheck.unmuted(
                JsonMapper.shared()
                    .readTree(
                        "{\"health\":{\"checks\":{\"OSD_DOWN\":{\"muted\":true},\"POOL_NO_REDUNDANCY\":{\"muted\":true},\"MON_DOWN\":{\"muted\":false}}}}")))
        .extracting(Health::code)
        .as("a daemon that is down stays a finding")
        .containsExactlyInAnyOrder("MON_DOWN", "OSD_DOWN");
  }

  private void watchdog(String driver, boolean over) {
    cluster.publish(
        2,
        WatchdogState.KEY,
        new WatchdogState(driver, true, over, Set.of(), OptionalLong.of(9000)).text()
            + "; profile fast");
  }

  @Test
  void aWatchdogIsMissingOrExpires() throws Throwable {
    comesAndGoes(
        "watchdogs/node2",
        WARNING,
        "neither a watchdog",
        () -> watchdog("none", false),
        () -> watchdog("/dev/watchdog", false));
    comesAndGoes(
        "watchdogs/node2",
        CRITICAL,
        "no longer fed",
        () -> watchdog("/dev/watchdog", true),
        () -> watchdog("/dev/watchdog", false));
  }

  @Test
  void aWatchdogThatIsNotChosenYetIsUnknown() throws Exception {
    watchdog("", false);
    is("watchdogs", UNKNOWN);
  }

  private void database(DatabaseSpace.Level level) {
    cluster.publish(
        2,
        DatabaseSpace.STATUS_KEY,
        new DatabaseSpace(level, 0, 100, 0, 0, "", Message.verbatim("free some space"))
            .json()
            .toString());
  }

  @Test
  void theDatabaseRunsOutOfSpace() throws Throwable {
    comesAndGoes(
        "space/root:node2",
        CRITICAL,
        "configuration database",
        () -> database(DatabaseSpace.Level.RESERVE),
        () -> database(DatabaseSpace.Level.OK));
  }

  private void memory(long bytes) {
    List.of(1, 3)
        .forEach(id ->
            cluster.publish(
                id, PublishedStatus.NODE, "{\"maxcpu\":8,\"mem\":1,\"maxmem\":" + bytes + "}"));
  }

  @Test
  void theOtherNodesLackTheMemoryForAFailover() throws Throwable {
    comesAndGoes(
        "failover/capacity",
        WARNING,
        "cannot tolerate a node failure",
        () -> memory(256L << 20),
        () -> memory(16L << 30));
  }

  private List<Incident> incidentsAfterAMinute() throws IOException {
    for (int i = 0; i < 6; i++) {
      cluster.pass(Duration.ofSeconds(10));
      cluster.module.incidents().run();
    }
    return cluster.module.incidents().incidents();
  }

  @Test
  void dataLossWithoutAnIncidentIsNotified() throws Exception {
    List<PastDecision> decisions =
        List.of(
                HaEvent.of(
                    "replica_chosen",
                    "service",
                    ServiceId.parse("vm:100"),
                    "at",
                    "node2",
                    "age",
                    "4 min old"),
                HaEvent.of(
                    "current_replica_chosen", "service", ServiceId.parse("vm:101"), "at", "node2"))
            .stream()
            .map(event -> DecisionText.of(event, cluster.now.getEpochSecond()).orElseThrow())
            .toList();
    cluster.publish(
        1,
        DecisionLogJson.KEY,
        new String(DecisionLogJson.bytes(decisions), StandardCharsets.UTF_8));

    cluster.module.incidents().run();

    assertThat(cluster.module.queue().pending())
        .extracting(delivery -> delivery.notification().title())
        .containsExactly(
            "HA: vm:100 failed over to its replica on node2, 4 min old, with data loss");
  }

  @Test
  void aFailoverFromANodeThatStaysAMemberIsNotified() throws Exception {
    ServiceId sid = ServiceId.parse("vm:100");
    long now = cluster.now.getEpochSecond();
    cluster.publish(
        1,
        DecisionLogJson.KEY,
        new String(
            DecisionLogJson.bytes(
                List.of(
                    new PastDecision(now, sid, "recovered from node3 to node2"),
                    new PastDecision(now, sid, "recovered from node2 to node1"))),
            StandardCharsets.UTF_8));
    cluster.manager("started", "\"quorate_unresponsive\":[\"node2\"],");

    cluster.module.incidents().run();

    assertThat(cluster.module.queue().pending())
        .extracting(delivery -> delivery.notification().title())
        .containsExactly("HA: vm:100 recovered from node2 to node1");
  }

  @Test
  void onlyAnUnannouncedLossIsRecordedAsAnIncident() throws Exception {
    cluster.publish(3, ShutdownPhase.KEY, "LEAVING 1");
    cluster.host(3).member = false;
    assertThat(incidentsAfterAMinute()).isEmpty();
    cluster.host(3).member = true;
    cluster.host(2).member = false;
    assertThat(incidentsAfterAMinute())
        .singleElement()
        .extracting(Incident::guests)
        .isEqualTo(List.of(Incident.AffectedGuest.down(GuestType.VM, 100, "web", "node2", true)));
  }

  @Test
  void aLossOfQuorumIsRecordedOnceQuorumReturns() throws Exception {
    assertThat(incidentsAfterAMinute()).isEmpty();
    cluster.host(2).member = false;
    cluster.host(3).member = false;
    cluster.quorate = false;
    assertThat(incidentsAfterAMinute()).isEmpty();
    cluster.host(2).member = true;
    cluster.host(3).member = true;
    cluster.quorate = true;
    assertThat(incidentsAfterAMinute())
        .singleElement()
        .satisfies(incident -> {
          assertThat(incident.quorumLoss()).isPresent();
          assertThat(incident.nodes()).hasSize(2);
          assertThat(incident.guests()).hasSize(1);
        });
    assertThat(cluster.tree.list("priv/health/quorum-loss")).isEmpty();
  }

  @Test
  void aGuestThatIsHeldUnderALeaseIsShownWithItsObstacle() throws Exception {
    String held =
        "{\"100\":{\"status\":\"running\",\"qmpstatus\":\"paused\",\"status-reason\":\"%s\",\"held\":42}}";
    cluster.publish(
        2,
        PublishedStatus.GUESTS,
        held.formatted(HoldText.since("noon", HoldObstacle.STORAGE).text()));
    assertThat(cluster.check("ha", "guests").findings())
        .singleElement()
        .asString()
        .contains("its storage does not respond", "ha-manager why vm:100")
        .doesNotContain("lease has expired");

    var evacuation = new Evacuation(cluster.files, cluster, (_, _, _) -> List.of());
    assertThat(
            new HaInsights(cluster.files, cluster, () -> cluster.now)
                .why(ServiceId.parse("vm:100"), evacuation))
        .asString()
        .contains("a response of its storage on node2", "restore the access of node2")
        .doesNotContain("quorum");
  }

  @Test
  void theDecisionsAboutADestroyedGuestAreNotThoseOfItsSuccessor() throws Exception {
    ServiceId sid = ServiceId.parse("vm:100");
    cluster.publish(
        1,
        DecisionLogJson.KEY,
        DecisionLogJson.bytes(
            List.of(
                new PastDecision(10, sid, "first guest"),
                new PastDecision(30, sid, "second guest"))));
    FormerGuests.NONE.ended(0, 20).write(cluster.files.tree(), new VmId(100));

    var evacuation = new Evacuation(cluster.files, cluster, (_, _, _) -> List.of());
    assertThat(new HaInsights(cluster.files, cluster, () -> cluster.now).why(sid, evacuation))
        .asString()
        .contains("second guest")
        .doesNotContain("first guest");
  }

  @Test
  void aHeldGuestIsShownWithAndWithoutQuorum() throws Exception {
    String held =
        "{\"%d\":{\"status\":\"running\",\"qmpstatus\":\"paused\",\"status-reason\":\"held since noon\",\"held\":42}}";
    cluster.publish(2, PublishedStatus.GUESTS, held.formatted(100));
    assertThat(cluster.check("ha", "guests").findings())
        .extracting(Finding::id)
        .containsExactly("guests/held:node2");

    cluster.quorate = false;
    var evacuation = new Evacuation(cluster.files, cluster, (_, _, _) -> List.of());
    assertThat(
            new HaInsights(cluster.files, cluster, () -> cluster.now)
                .why(ServiceId.parse("vm:100"), evacuation))
        .returns("held", why -> why.state())
        .returns("[it is held since noon]", why -> why.because().toString());
    assertThat(cluster.metrics()).contains("quorate_guest_held_seconds{id=\"qemu/100\"} 42");

    cluster.write("nodes/node1/qemu-server/200.conf", "name: db\n");
    cluster.write("ha/resources.cfg", "vm: 200\n\tstate started\n");
    cluster.publish(1, PublishedStatus.GUESTS, held.formatted(200));
    assertThat(only("quorum").affected().line())
        .endsWith("held or stopped on this node: VM 200 (db).\n");
  }

  @Test
  void holdsWithoutAFailedNodeAreNotifiedOnceTheLastHasEnded() throws Exception {
    ServiceId vm = ServiceId.parse("vm:100");
    ServiceId ct = ServiceId.parse("ct:200");
    cluster.holds.begin(vm);
    cluster.holds.begin(ct);
    cluster.holds.end(vm, "");
    assertThat(incidentsAfterAMinute()).extracting(Incident::notified).containsExactly(false);
    cluster.holds.end(ct, "another host has used its disks");
    assertThat(incidentsAfterAMinute()).extracting(Incident::closed).containsExactly(true);
    assertThat(cluster.module.queue().pending())
        .satisfiesExactly(
            delivery ->
                assertThat(delivery.notification().title())
                    .startsWith(
                        "the HA lease expired on node1: 1 guest resumed after a hold of up to")
                    .endsWith("1 held guest did not resume"),
            delivery ->
                assertThat(delivery.notification().title()).isEqualTo("incident 1 is closed"));
  }

  private void fenceDevice(DeviceCheck.State state, int failures) throws IOException {
    new FenceCheckFiles(cluster.files)
        .write(
            name(2),
            cluster.files.fence().of(name(2)).getFirst(),
            new DeviceCheck(state, 1, failures, "node1", "login: refused"));
  }

  @Test
  void theOnlyFenceDeviceOfANodeFails() throws Throwable {
    cluster.write(HaFiles.FENCE, "device bmc fence_ipmilan ip=127.0.0.1\nconnect bmc node=node2\n");
    watchdog("none", false);
    fenceDevice(DeviceCheck.State.VERIFIED, 0);
    for (DeviceCheck.State state : DeviceCheck.State.values()) {
      comesAndGoes(
          "fence-devices/node2:bmc",
          state == DeviceCheck.State.LYING || state == DeviceCheck.State.INEFFECTIVE
              ? CRITICAL
              : WARNING,
          "fence device 'bmc' of node2",
          () -> fenceDevice(state, 1),
          () -> fenceDevice(DeviceCheck.State.VERIFIED, 0));
    }
  }

  @Test
  void haCannotProtectAGuest() throws Throwable {
    Executable repair = () -> cluster.manager("started", "");
    comesAndGoes(
        "ha/vm:100", CRITICAL, "state 'error'", () -> cluster.manager("error", ""), repair);
    comesAndGoes(
        "ha/disarmed",
        WARNING,
        "disarmed",
        () -> cluster.manager("freeze", "\"disarm\":{\"mode\":\"freeze\",\"state\":\"disarmed\"},"),
        repair);
    comesAndGoes(
        "ha/maintenance:node3",
        WARNING,
        "maintenance mode",
        () -> cluster.manager("started", "\"node_request\":{\"node3\":{\"maintenance\":1}},"),
        repair);
    comesAndGoes(
        "ha/no-manager",
        WARNING,
        "no HA manager",
        () -> cluster.tree.remove(HaFiles.MANAGER_STATUS),
        repair);
  }

  @Test
  void anHaDaemonStopsOrHasNeverRun() throws Throwable {
    for (Executable fault :
        List.<Executable>of(
            () -> cluster.pass(Duration.ofMinutes(1)),
            () -> cluster.tree.remove(HaFiles.lrmPath(name(3))))) {
      comesAndGoes(
          "ha/daemon:node3",
          CRITICAL,
          "does not respond on node node3",
          () -> {
            cluster.host(3).haRuns = false;
            fault.execute();
          },
          () -> cluster.host(3).haRuns = true);
    }
  }

  @Test
  void aStoppedGuestOnANodeInMaintenanceCostsNoFailoverCapacity() throws Exception {
    cluster.write("ha/resources.cfg", "vm: 100\n\tstate stopped\n");
    cluster.publish(2, PublishedStatus.GUESTS, "{}");
    cluster.manager("stopped", "\"node_request\":{\"node2\":{\"maintenance\":1}},");
    is("failover", OK);
  }

  private void node3GoesDown() throws Exception {
    cluster.pass(Duration.ofSeconds(1));
    cluster.host(3).member = false;
    cluster.host(3).fileSystemRuns = false;
    cluster.host(3).haRuns = false;
    cluster.host(3).reports = false;
    cluster.pass(Duration.ofMinutes(1));
  }

  private void drillOfNode3(boolean passed) throws IOException {
    new FenceDrills(cluster.files)
        .write(
            name(3),
            new FenceDrills.Drill(cluster.now.getEpochSecond(), passed, Message.verbatim("bmc3")));
  }

  private void warnsOnly(String title) throws Exception {
    HealthReport report = cluster.check();
    assertThat(report.findings()).extracting(found -> found.title().text()).containsExactly(title);
    assertThat(report.status()).isEqualTo(WARNING);
  }

  @Test
  void aNodeThatRejoinsIsStartingForTwoMinutes() throws Exception {
    node3GoesDown();
    cluster.host(3).member = true;
    warnsOnly("node node3 is starting");
    cluster.host(3).fileSystemRuns = true;
    cluster.pass(Duration.ofSeconds(110));
    warnsOnly("node node3 is starting");
    assertThat(only("ha").id()).as("a rolling update waits for it").isEqualTo("ha/daemon:node3");
    cluster.pass(Duration.ofSeconds(10));
    is("ha", CRITICAL);
  }

  @Test
  void aNodeThatReportsAgainSoonCountsAsStarted() throws Exception {
    node3GoesDown();
    cluster.host(3).member = true;
    cluster.host(3).fileSystemRuns = true;
    cluster.host(3).reports = true;
    warnsOnly("quorate-ha has not started yet on node node3");
    cluster.pass(Duration.ofSeconds(30));
    is("ha", CRITICAL);
  }

  @Test
  void aNodeIsNotStartingBecauseThisOneWasCutOff() throws Exception {
    cluster.quorate = false;
    node3GoesDown();
    cluster.quorate = true;
    cluster.host(3).member = true;
    is("nodes", CRITICAL);
  }

  @Test
  void aDrillExplainsOneBoot() throws Exception {
    node3GoesDown();
    drillOfNode3(true);
    cluster.host(3).member = true;
    cluster.host(3).fileSystemRuns = true;
    warnsOnly("node node3 is starting after a fencing drill");
    node3GoesDown();
    is("nodes", CRITICAL);
  }

  @Test
  void aNodeGetsTenMinutesToRejoinAfterAPassedDrill() throws Exception {
    node3GoesDown();
    drillOfNode3(false);
    is("nodes", CRITICAL);
    drillOfNode3(true);
    cluster.pass(Duration.ofMinutes(8));
    warnsOnly("node node3 is starting after a fencing drill");
    cluster.pass(Duration.ofMinutes(1));
    is("nodes", CRITICAL);
  }

  @Test
  void aStorageExplainsOnlyTheGuestsThatWaitForIt() throws Exception {
    nas(ABSENT);
    cluster.publish(2, PublishedStatus.GUESTS, "{}");
    assertThat(causes()).containsExactly("storages/nas", "ha/vm:100");
    ServiceId sid = ServiceId.parse("vm:100");
    cluster.publish(
        2,
        StartReportJson.KEY,
        StartReportJson.text(
            new StartReport(
                Map.of(sid, Message.verbatim("storage 'nas' is unreachable")),
                Set.of(sid),
                Set.of(),
                false)));
    assertThat(causes()).containsExactly("storages/nas");
  }

  @Test
  void haByDefaultCannotAddAGuest() throws Throwable {
    cluster.write(
        "nodes/node1/qemu-server/101.conf",
        "tags: no-backup\nscsi0: local:101/vm-101-disk-0.raw\n");
    comesAndGoes(
        "failover/default:vm:101",
        WARNING,
        "its disk scsi0 is on 'local'",
        () -> cluster.write(DefaultsFile.PATH, "scope: cluster\n\tenable 1\n"),
        () ->
            cluster.write(
                DefaultsFile.PATH, "scope: cluster\n\tenable 1\n\nguest: 101\n\tstate excluded\n"));
  }

  @Test
  void aGuestCouldNotFailOver() throws Throwable {
    comesAndGoes(
        "failover/guest:vm:100",
        WARNING,
        "cannot fail over",
        () -> cluster.guest("scsi0: local:100/vm-100-disk-0.raw\n"),
        () -> cluster.guest(""));
  }

  @Test
  void aGuestIsPausedByAnIoErrorButNotByAUser() throws Throwable {
    String state = "{\"100\":{\"status\":\"running\",\"" + GuestState.QMP_STATUS + "\":\"%s\"}}";
    comesAndGoes(
        "guests/100",
        CRITICAL,
        "VM 100 (web) on node node2 is paused by an I/O error",
        () -> cluster.publish(2, PublishedStatus.GUESTS, state.formatted("io-error")),
        () -> cluster.publish(2, PublishedStatus.GUESTS, state.formatted("paused")));
  }

  @Test
  void aStoppedGuestHasPendingWritesButOneThatWaitsAtBootHasNone() throws Throwable {
    cluster.write("nodes/node2/qemu-server/200.conf", "name: db\n");
    String state =
        "{\"100\":{\"status\":\"running\"},\"200\":{\"status\":\"stopped\",\""
            + GuestState.REASON
            + "\":\"%s\"}}";
    String pending = "writes to '/dev/sdb' may be pending (the storage has not responded)";
    comesAndGoes(
        "guests/200",
        CRITICAL,
        "VM 200 (db) has exited on node node2 and cannot start anywhere: " + pending,
        () -> cluster.publish(2, PublishedStatus.GUESTS, state.formatted(pending)),
        () -> cluster.publish(2, PublishedStatus.GUESTS, state.formatted("waits for a bridge")));
  }

  private void backup(String error) throws Exception {
    backup(error, "");
  }

  private void backup(String error, String archive) throws Exception {
    cluster.pass(Duration.ofSeconds(1));
    cluster.module.backupFinished(
        new BackupReport(
            BackupRecipients.of(Map.of()),
            List.of(
                new BackupReport.GuestResult(
                    new VmId(200), "db", Message.verbatim(error), 1, archive, 1)),
            Message.EMPTY,
            List.of()),
        Progress.SILENT);
    cluster.module.saveBackups();
  }

  @Test
  void aBackupResultIsStoredAtOnceAndCountsOnceIfARestartRepeatsIt() throws Exception {
    long now = cluster.now.getEpochSecond();
    for (long end : List.of(0L, now)) {
      cluster.module.backupFinished(
          new BackupReport(
              BackupRecipients.of(Map.of("job-id", "daily")),
              List.of(
                  new BackupReport.GuestResult(
                      new VmId(100), "web", Message.EMPTY, 1, "nas:backup/new.vma", 1, end)),
              Message.EMPTY,
              List.of(),
              now),
          Progress.SILENT);
      assertThat(cluster.tree.read("priv/health/backups-node1.json").orElse(""))
          .contains("nas:backup/new.vma", "\"guests\":1,");
    }
  }

  @Test
  void aBackupFailsOrIsMissed() throws Throwable {
    cluster.write("nodes/node1/qemu-server/200.conf", "name: db\n");
    cluster.write("nodes/node1/lxc/300.conf", "hostname: other\n");
    backup("");
    cluster.pass(Duration.ofDays(30));
    cluster.write("jobs.cfg", DAILY + "\texclude 100,300\n");
    is("backups", OK); // the new job has missed no run
    cluster.module.saveBackups();
    comesAndGoes(
        "backups/200",
        WARNING,
        "failed: no space left",
        () -> backup("no space left"),
        () -> backup(""));
    comesAndGoes(
        "backups/200",
        WARNING,
        "the last one is 3 days old",
        () -> cluster.pass(Duration.ofDays(3)),
        () -> backup(""));
  }

  @Test
  void aBackupFromTheFutureIsNotCurrentAndHidesNoLaterResult() throws Throwable {
    cluster.write("nodes/node1/qemu-server/200.conf", "name: db\n");
    cluster.write("jobs.cfg", DAILY + "\texclude 100\n");
    cluster.now = cluster.now.plus(Duration.ofDays(365));
    backup("");
    cluster.now = cluster.now.minus(Duration.ofDays(365));
    assertThat(outcome("backups").findings()).singleElement().asString().contains("in the future");
    backup("no space left");
    assertThat(outcome("backups").findings()).singleElement().asString().contains("no space left");
    backup("");
    comesAndGoes(
        "backups/200",
        WARNING,
        "the last one is 3 days old",
        () -> cluster.pass(Duration.ofDays(3)),
        () -> backup(""));
  }

  @Test
  void aGuestWithADiskNeedsABackupJobOrAnOptOut() throws Throwable {
    String file = "nodes/node1/qemu-server/200.conf";
    String disk = "scsi0: local:200/vm-200-disk-0.raw";
    for (String optOut : List.of(",backup=0\n", "\ntags: web;no-backup\n")) {
      comesAndGoes(
          "backups/uncovered",
          WARNING,
          "1 guest is in no backup job",
          () -> cluster.write(file, disk + "\n"),
          () -> cluster.write(file, disk + optOut));
    }
    for (String selection : List.of("", "\texclude 200\n")) {
      comesAndGoes(
          "backups/uncovered",
          WARNING,
          "in no backup job",
          () -> {
            cluster.write(file, disk + "\n");
            cluster.write("jobs.cfg", "");
          },
          () -> cluster.write("jobs.cfg", DAILY + selection));
    }
  }

  @Test
  void aMountPointIsLeftOutOfBackupsOnlyByChoice() throws Throwable {
    String file = "nodes/node1/lxc/200.conf";
    String mount = "rootfs: local:200/vm-200-disk-0.raw\nmp0: local:200/vm-200-disk-1.raw,mp=/a";
    cluster.write("jobs.cfg", DAILY);
    comesAndGoes(
        "backups/mount-points",
        WARNING,
        "mount points",
        () -> cluster.write(file, mount + "\n"),
        () -> cluster.write(file, mount + ",backup=0\n"));
  }

  @Test
  void whatWasNeverTestedIsNotShownAsOk() throws Exception {
    cluster.write("jobs.cfg", DAILY);
    for (String check : List.of("backups", "validation")) {
      HealthReport report =
          new HealthReport(List.of(new HealthReport.Entry(check, outcome(check), Duration.ZERO)));
      assertThat(report.data(_ -> true).checks().getFirst().status().word()).isEqualTo("untested");
      assertThat(report.status().exitCode()).isZero();
    }
  }

  private String archiveName() {
    return new BackupName(
            "qemu", new VmId(200), LocalDateTime.ofInstant(cluster.now, ZoneId.systemDefault()))
        + ".vma.zst";
  }

  private void stored(String... files) throws Exception {
    cluster.archives = Map.of("nas", Optional.of(List.of(files)));
    cluster.module.saveBackups();
  }

  @Test
  void aBackupCountsOnlyWhileItsArchiveExists() throws Throwable {
    cluster.write("nodes/node1/qemu-server/200.conf", "name: db\n");
    cluster.write("jobs.cfg", DAILY + "\texclude 100\n");
    String older = archiveName();
    backup("", "nas:backup/" + older);
    cluster.pass(Duration.ofDays(3));
    String last = archiveName();
    backup("", "nas:backup/" + last);
    comesAndGoes(
        "backups/200",
        WARNING,
        "no longer exists; no other is left",
        () -> stored(),
        () -> stored(last));
    comesAndGoes(
        "backups/200",
        WARNING,
        "the newest that is left is 3 days old",
        () -> stored(older),
        () -> stored(older, last));
    cluster.archives = Map.of("nas", Optional.empty());
    cluster.module.saveBackups();
    is("backups", OK); // a storage that hangs has lost nothing
    cluster.pass(Duration.ofSeconds(1));
    backup("", "nas:backup/" + archiveName());
    stored(last);
    is("backups", OK); // only an extra backup was removed
    stored();
    assertThat(cluster.metrics()).contains("quorate_backup_age_seconds{id=\"qemu/200\"} +Inf\n");
  }

  @Test
  void aContainersBackupFails() throws Throwable {
    cluster.write("nodes/node1/lxc/200.conf", "hostname: db\n");
    comesAndGoes(
        "backups/200",
        WARNING,
        "backup of CT 200 failed",
        () -> backup("no space left"),
        () -> backup(""));
  }

  @Test
  void aDamagedBackupRecordCountsAsEmpty() throws Exception {
    for (String text : List.of("", "{}", "null", "[", "{\"guests\":{\"x\":1}}")) {
      cluster.write("priv/health/backups-node2.json", text);
      assertThat(outcome("backups").text()).isEqualTo("no guest is in a backup job");
    }
  }

  private void replication(long agoSeconds, int failures, String problem) {
    long last = cluster.now.getEpochSecond() - agoSeconds;
    cluster.host(2).replication =
        List.of(
            new NodeReport.ReplicationStatus(
                "100-0", "node3", last, last, last + 900, 1, failures, Message.verbatim(problem)));
  }

  @Test
  void aReplicationFailsOrIsOverdue() throws Throwable {
    cluster.host(2).replication =
        List.of(new NodeReport.ReplicationStatus("100-0", "node3", 0, 0, 1, 0, 0, Message.EMPTY));
    assertThat(outcome("replication").text())
        .isEqualTo("1 replication job; 1 without a replica yet");
    comesAndGoes(
        "replication/100-0",
        WARNING,
        "failed: no space",
        () -> replication(600, 1, "no space"),
        () -> replication(0, 0, ""));
    comesAndGoes(
        "replication/100-0",
        WARNING,
        "is overdue",
        () -> replication(7200, 0, ""),
        () -> replication(0, 0, ""));
    replication(600, 1, "no route to host");
    cluster.host(3).member = false;
    assertThat(causes()).containsExactly("nodes/offline:node3");
  }

  @Test
  void ignoredLinesAreNamedWithoutTheirContent() throws Throwable {
    comesAndGoes(
        "configuration/ha/fence.cfg",
        WARNING,
        "has no effect (lines 2, 7)",
        () -> {
          cluster.notices.addAll(
              List.of(
                  new FileNotice("ha/fence.cfg", 7, Message.verbatim("CANARY")),
                  new FileNotice("ha/fence.cfg", 2, Message.verbatim("CANARY"))));
          assertThat(String.valueOf(JsonData.of(cluster.check().data(_ -> true))))
              .doesNotContain("CANARY");
        },
        cluster.notices::clear);
  }

  @Test
  void anotherNodesOwnFileHasALineWithoutEffect() throws Throwable {
    comesAndGoes(
        "configuration/node2:/etc/vzdump.conf",
        WARNING,
        "part of node2:/etc/vzdump.conf has no effect (line 3)",
        () ->
            cluster.host(2).notices =
                List.of(new FileNotice("/etc/vzdump.conf", 3, Message.verbatim("why"))),
        () -> cluster.host(2).notices = List.of());
  }

  @Test
  void anUnlistedFileOnAStorageIsNamedByItsDirectory() throws Throwable {
    comesAndGoes(
        "configuration/node2:/srv/iso",
        WARNING,
        "part of node2:/srv/iso has no effect",
        () ->
            cluster.host(2).notices =
                List.of(new FileNotice("/srv/iso/a,b.iso", 0, Message.verbatim("why"))),
        () -> cluster.host(2).notices = List.of());
  }

  @Test
  void aNotificationTargetFails() throws Exception {
    List<Delivery> pending = new ArrayList<>();
    ConfigurationChecks checks =
        new ConfigurationChecks(List::of, () -> List.of("relay"), () -> pending);
    Notification message =
        Notification.of(
            "key", cluster.now, Severity.ERROR, EventType.VZDUMP, name(1), "title", "text");
    pending.addAll(
        Collections.nCopies(
            2,
            new Delivery(
                message,
                Set.of(),
                Map.of("relay", Message.verbatim("connection refused")),
                1,
                "node1",
                false,
                0)));
    assertThat(checks.notifications().findings())
        .extracting(found -> found.title().text())
        .containsExactly("2 notifications could not be sent to target 'relay': connection refused");
    pending.clear();
    assertThat(checks.notifications().status()).isEqualTo(OK);
  }

  @Test
  void aJobNamesAFormerNode() throws Exception {
    is("references", OK);
    cluster.write("jobs.cfg", "vzdump: old\n\tschedule 02:00\n\tall 1\n\tnode former\n");
    cluster.guest("scsi0: gone:vm-100-disk-0\n");
    List<Finding> findings = outcome("references").findings();
    assertThat(findings)
        .extracting(found -> found.title().text())
        .containsExactly(
            "guests refer to storage 'gone', which does not exist",
            "backup job 'old' refers to node 'former', which does not exist");
    assertThat(findings.getFirst().affected().guests()).hasSize(1);
  }

  @Test
  void failuresThatReachNobodyAreAWarning() throws Exception {
    cluster.write("notifications.cfg", "");
    cluster.write("ha/resources.cfg", "");
    is("notifications", OK);
    cluster.write("jobs.cfg", "vzdump: never\n\tschedule 02:00\n\tall 1\n\tenabled perhaps\n");
    is("notifications", OK);
    cluster.write("jobs.cfg", DAILY);
    cluster.write("ha/resources.cfg", "ct: 100\n");
    Map<String, String> unreported =
        Map.of(
            "",
            "a node or a backup",
            TARGET + "\tmatch-severity info\n",
            "a node or a backup",
            TARGET + "\tmatch-field exact:type=vzdump\n",
            "a node",
            TARGET + "\tmatch-field exact:type=fencing\n",
            "a backup");
    for (Map.Entry<String, String> one : unreported.entrySet()) {
      cluster.write("notifications.cfg", one.getKey());
      assertThat(outcome("notifications").findings())
          .extracting(found -> found.title().text())
          .containsExactly("nobody is notified when " + one.getValue() + " fails");
    }
    cluster.write("notifications.cfg", TARGET);
    is("notifications", OK);
  }

  private void firewall(int id, FirewallStatus.State state, FirewallProblem... problems) {
    cluster.publish(
        id,
        FirewallReport.KEY,
        CompressedJson.codedBytes(
            new FirewallReport(
                new FirewallStatus(state, true, 1, List.of(problems)),
                false,
                List.of(),
                0,
                List.of())));
  }

  private void firewalls(FirewallStatus.State state, FirewallProblem... problems) {
    for (int id = 1; id <= 3; id++) {
      firewall(id, state, problems);
    }
  }

  @Test
  void aNodeDoesNotEnforceTheFirewall() throws Throwable {
    cluster.write("firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    Executable running = () -> firewalls(FirewallStatus.State.RUNNING);
    running.execute();
    assertThat(outcome("firewall").text()).contains("3 hosts and 3 guests");
    comesAndGoes(
        "firewall/waiting",
        WARNING,
        "not enforced yet",
        () -> firewalls(FirewallStatus.State.WAITING),
        running);
    comesAndGoes(
        "firewall/stopped:node2",
        WARNING,
        "stopped on node node2",
        () -> firewall(2, FirewallStatus.State.STOPPED),
        running);
    comesAndGoes(
        "firewall/node:node2",
        WARNING,
        "0.3.0",
        () -> cluster.unpublish(2, FirewallReport.KEY),
        running);
    firewall(2, FirewallStatus.State.DISABLED);
    assertThat(outcome("firewall").unchecked()).containsExactly(name(2));

    cluster.guest("net0: virtio=02:00:00:00:00:01,bridge=vmbr0,firewall=1\n");
    cluster.write("firewall/100.fw", "[OPTIONS]\nenable: 1\n");
    firewalls(FirewallStatus.State.WAITING);
    is("firewall", CRITICAL);
    assertThat(outcome("firewall").findings())
        .hasSize(5)
        .allMatch(finding -> finding.remedy().text().contains("pve-firewall enforce"));
  }

  @Test
  void anUpgradeDoesNotResolveTheAlertOfAHostThatIsStillOpen() throws Exception {
    cluster.write("firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    firewalls(FirewallStatus.State.RUNNING);
    cluster.unpublish(2, FirewallReport.KEY);
    Alerts.Step raised = afterHours(Alerts.NONE, 0);
    assertThat(raised.state().alerts()).map(Alert::id).containsExactly("firewall/node:node2");

    firewalls(FirewallStatus.State.WAITING);
    Alerts.Step waiting = afterHours(raised.state(), 2);
    assertThat(waiting.resolved()).isEmpty();

    firewalls(FirewallStatus.State.RUNNING);
    assertThat(afterHours(waiting.state(), 4).resolved())
        .map(Alert::id)
        .contains("firewall/node:node2");
  }

  /** Two steps with the present findings of the firewall, an hour apart. */
  private Alerts.Step afterHours(Alerts before, int hours) throws Exception {
    HealthReport report =
        new HealthReport(
            List.of(new HealthReport.Entry("firewall", outcome("firewall"), Duration.ZERO)));
    return before
        .step(report, _ -> true, Duration.ofHours(1 + hours).toMillis())
        .state()
        .step(report, _ -> true, Duration.ofHours(2 + hours).toMillis());
  }

  /** The notifications about the firewall after rounds of five seconds. */
  private List<String> firewallMessagesAfter(int rounds) throws Exception {
    for (int round = 0; round < rounds; round++) {
      cluster.pass(Duration.ofSeconds(5));
      cluster.module.alerts().run();
    }
    return cluster.module.queue().pending().stream()
        .map(delivery -> delivery.notification().title())
        .filter(title -> title.contains("firewall"))
        .toList();
  }

  @Test
  void aFindingThatEndsBetweenTwoRunsOfItsCheckIsNotNotified() throws Exception {
    cluster.write("firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    firewalls(FirewallStatus.State.WAITING);
    cluster.pass(Duration.ofSeconds(1));
    await().until(() -> !cluster.module.monitor().current("firewall").findings().isEmpty());
    assertThat(firewallMessagesAfter(1)).isEmpty();
    firewalls(FirewallStatus.State.RUNNING);
    assertThat(firewallMessagesAfter(6)).isEmpty();
    firewall(2, FirewallStatus.State.STOPPED);
    await().until(() -> !firewallMessagesAfter(3).isEmpty());
    assertThat(firewallMessagesAfter(0)).singleElement().asString().contains("is stopped");
  }

  @Test
  void aProblemOfAFirewallFileIsReportedOnceWithItsLine() throws Throwable {
    cluster.write("firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    firewalls(FirewallStatus.State.RUNNING);
    for (FirewallProblem.Kind kind : FirewallProblem.Kind.values()) {
      String id = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
      comesAndGoes(
          "firewall/" + id + ":firewall/cluster.fw:7",
          List.of("not-loaded", "never-valid", "unfiltered").contains(id) ? CRITICAL : WARNING,
          "/etc/pve/firewall/cluster.fw, line 7: why",
          () ->
              firewalls(
                  FirewallStatus.State.RUNNING,
                  new FirewallProblem(kind, "firewall/cluster.fw", 7, Message.verbatim("why"))),
          () -> firewalls(FirewallStatus.State.RUNNING));
    }
  }

  @Test
  void aProxmoxVeNodeEnforcesTheFirewallOfItsGuests() throws Exception {
    cluster.write("firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    cluster.guest("net0: virtio=02:00:00:00:00:01,bridge=vmbr0,firewall=1\n");
    cluster.write("firewall/100.fw", "[OPTIONS]\nenable: 1\n");
    firewalls(FirewallStatus.State.RUNNING);
    cluster.unpublish(2, FirewallReport.KEY);
    is("firewall", CRITICAL);
    cluster.host(2).reports = false;
    cluster.unpublish(2, NodeReport.KEY);
    cluster.unpublish(2, PublishedStatus.NODE);
    assertThat(outcome("firewall").unchecked()).containsExactly(name(2));
    cluster.foreign = true;
    is("firewall", OK);
    assertThat(outcome("firewall").unchecked()).isEmpty();
  }

  @Test
  void theFirewallOfANodeThatHasStoppedReportingIsUnknown() throws Exception {
    cluster.write("firewall/cluster.fw", "[OPTIONS]\nenable: 1\n");
    firewalls(FirewallStatus.State.RUNNING);
    is("firewall", OK);
    cluster.host(2).reports = false;
    cluster.pass(Duration.ofMinutes(2));
    assertThat(outcome("firewall").unchecked()).containsExactly(name(2));
  }

  @Test
  void aGuestLosesItsLocalDisk() throws Throwable {
    cluster.write("nodes/node2/lxc/190.conf", "tags: no-backup\nrootfs: local:subvol-190-disk-0\n");
    comesAndGoes(
        "storages/lost:190",
        WARNING,
        "has lost its disk",
        () ->
            cluster.write(
                "nodes/node2/local-data", "disk 190 local:subvol-190-disk-0 - ended MISSING\n"),
        () ->
            cluster.write(
                "nodes/node2/lxc/190.conf", "tags: no-backup\nrootfs: local:subvol-190-disk-1\n"));
  }

  @Test
  void aLostDiskIsNotRecoveredFromARemovedNode() throws Exception {
    cluster.write("nodes/node2/lxc/190.conf", "rootfs: local:subvol-190-disk-0\n");
    cluster.write("nodes/node2/local-data", "disk 190 local:subvol-190-disk-0 - ended MISSING\n");
    assertThat(remedyWithReplicaOn("node3")).contains("pvesr recover 190");
    assertThat(remedyWithReplicaOn("node9")).contains("from a backup");
  }

  private String remedyWithReplicaOn(String node) throws Exception {
    cluster.write("replication.cfg", "local: 190-0\n\ttarget " + node + "\n");
    cluster.write(ReplicaTimes.path(new NodeName("node2")), "190-0 " + node + " 7\n");
    return cluster.check("storages").findings().getFirst().remedy().text();
  }

  @Test
  void aNodeThatIgnoresClaimsIsReported() throws Exception {
    cluster.tree.directories("remote-guests");
    cluster.write(
        "remote-guests/100", "0123456789abcdef,vmid=100,role=standby,generation=2,remote=lyon\n");
    cluster.publish(2, NodeFeature.FIREWALL.key(), "true");
    assertThat(causes()).contains("ownership/old-nodes");

    cluster.publish(3, NodeFeature.FIREWALL.key(), "true");
    is("ownership", OK);
  }
}
