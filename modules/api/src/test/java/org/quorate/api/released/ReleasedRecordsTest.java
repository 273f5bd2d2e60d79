package org.quorate.api.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;
import static org.assertj.core.api.Assertions.tuple;
import static org.quorate.api.released.ReleasedNode.LOCK;
import static org.quorate.api.released.ReleasedNode.PREVIEW;

import java.nio.file.Path;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.access.store.VmidClaims;
import org.quorate.fencing.ledger.DeviceCheck;
import org.quorate.ha.files.FenceCheckFiles;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.files.LedgerFile;
import org.quorate.ha.files.PlacementFiles;
import org.quorate.ha.files.ProfileFiles;
import org.quorate.ha.impairment.ImpairmentAction;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.impairment.ImpairmentSettings;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.profile.ProfileSettings;
import org.quorate.ha.rules.Affinity;
import org.quorate.ha.rules.LegacyGroup;
import org.quorate.ha.rules.NodeAffinityRule;
import org.quorate.ha.rules.ResourceAffinityRule;
import org.quorate.ha.rules.RulesFile;
import org.quorate.ha.status.LrmStatus;
import org.quorate.ha.status.ManagerStatus;
import org.quorate.health.HealthStatus;
import org.quorate.health.alert.Alert;
import org.quorate.health.alert.Alerts;
import org.quorate.health.backup.BackupRecord;
import org.quorate.health.backup.BackupRecords;
import org.quorate.health.backup.KeptArchive;
import org.quorate.health.incident.Incident;
import org.quorate.health.incident.Incidents;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.notifications.Severity;
import org.quorate.notifications.config.NotificationEditor;
import org.quorate.notifications.config.NotificationEntry;
import org.quorate.notifications.config.NotificationEntryType;
import org.quorate.notifications.queue.Delivery;
import org.quorate.notifications.queue.NotificationQueue;
import org.quorate.notifications.send.TargetSender;
import org.quorate.operations.journal.Journal;
import org.quorate.tree.JsonFile;
import org.quorate.tree.Tree;
import org.quorate.update.NodeProgress;
import org.quorate.update.UpdateOptions;
import org.quorate.update.UpdateRun;
import org.quorate.update.agent.RunFile;
import org.quorate.update.apt.Apt;
import org.quorate.update.apt.PackageChange;
import org.quorate.update.apt.PackageInstaller;

/**
 * What the daemons of 0.3.0 and of the preview of 0.4.0 recorded for each other and for their
 * successors is read.
 */
class ReleasedRecordsTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final NodeName NODE3 = new NodeName("node3");

  @TempDir private static Path directory;

  /** Of 0.3.0. */
  private static ReleasedNode node;

  private static Tree tree;

  /** node2 of the preview. */
  private static ReleasedNode previewNode;

  private static Tree preview;

  @BeforeAll
  static void unpack() throws Exception {
    node = ReleasedNode.unpack("0.3.0", "node1", directory);
    tree = node.tree();
    previewNode = ReleasedNode.unpack(PREVIEW, "node2", directory.resolve(PREVIEW));
    preview = previewNode.tree();
  }

  @AfterAll
  static void close() {
    tree.close();
    preview.close();
  }

  @Test
  void theHaManagerFindsItsServicesAndNodes() throws Exception {
    HaFiles ha = new HaFiles(tree);
    ManagerStatus status = ha.managerStatus();

    assertThat(status.masterNode()).isEqualTo(new NodeName("node4"));
    assertThat(status.timestampSeconds()).isEqualTo(1_798_581_014);
    assertThat(status.nodes()).hasSize(4);
    assertThat(status.services().entrySet())
        .extracting(
            one -> one.getKey() + " " + one.getValue().state().name() + " " + one.getValue().node())
        .containsExactly(
            "vm:100 FREEZE node2",
            "vm:101 FREEZE node2",
            "vm:107 STOPPED node3",
            "vm:201 FREEZE node1",
            "vm:202 FREEZE node1");
    LrmStatus lrm = ha.lrmStatus(NODE2).orElseThrow();
    assertThat(lrm.state().name()).isEqualTo("ACTIVE");
    assertThat(lrm.mode().name()).isEqualTo("RESTART");
    assertThat(lrm.results()).containsOnlyKeys("0ey62xhiajN1MPhDdvxH2U", "58UO5KkE8qH8sfqJcWM8n1");
    assertThat(lrm.extra()).containsEntry("ready", List.of("vm:101"));

    ManagerStatus later = new HaFiles(preview).managerStatus();
    assertThat(later.masterNode()).isEqualTo(NODE1);
    assertThat(later.nodes()).containsOnlyKeys(NODE1, NODE2, NODE3);
    assertThat(later.services().entrySet())
        .extracting(
            one -> one.getKey() + " " + one.getValue().state().name() + " " + one.getValue().node())
        .containsExactly("vm:100 STARTED node1", "vm:101 STARTED node2");
    for (NodeName member : later.nodes().keySet()) {
      assertThat(new HaFiles(preview).lrmStatus(member).orElseThrow().results()).hasSize(1);
    }
  }

  @Test
  void theHaConfigurationIsRead() throws Exception {
    HaFiles ha = new HaFiles(tree);

    assertThat(ha.resources().managed().entrySet())
        .extracting(
            one -> one.getKey().toString(),
            one -> one.getValue().requested().name(),
            one -> one.getValue().failback())
        .containsExactly(
            tuple("vm:100", "STARTED", true),
            tuple("vm:101", "STARTED", false),
            tuple("vm:107", "STOPPED", true),
            tuple("vm:201", "STOPPED", true),
            tuple("vm:202", "STOPPED", true));
    assertThat(RulesFile.parse(tree.read(RulesFile.PATH).orElseThrow()).rules())
        .containsExactlyInAnyOrder(
            affinity("ha-group-pair", "vm:101", 1, "Paar: 1%"),
            affinity("home", "vm:202", 2, "überall: 1%"));
    assertThat(OrderFile.parse(tree.read(OrderFile.PATH).orElseThrow()).rules())
        .extracting(
            OrderRule::id, OrderRule::resources, OrderRule::after, OrderRule::timeoutSeconds)
        .containsExactly(tuple("dbfirst", services("vm:100"), services("vm:101"), 300));
    assertThat(new PlacementFiles(ha).migratedGroups().groups().values())
        .containsExactly(
            new LegacyGroup(
                "pair", new TreeMap<>(Map.of(NODE1, 1, NODE2, 1)), false, true, "Paar: 1%"));
    assertThat(new ProfileFiles(ha).settings())
        .extracting(ProfileSettings::leaseSeconds, ProfileSettings::watchdogSeconds)
        .containsExactly(40, 28);

    assertThat(new HaFiles(preview).resources().managed().entrySet())
        .extracting(
            one -> one.getKey().toString(),
            one -> one.getValue().maxRestart(),
            one -> one.getValue().importance().priority())
        .containsExactly(tuple("vm:100", 2, 10), tuple("vm:101", 1, 0));
    assertThat(new PlacementFiles(new HaFiles(preview)).rules().nonStrict().rules())
        .containsExactly(
            ResourceAffinityRule.of(
                "apart",
                List.of(ServiceId.parse("vm:100"), ServiceId.parse("vm:101")),
                Affinity.NEGATIVE));
    assertThat(
            ImpairmentSettings.parse(preview.read(ProfileFiles.QUORATE).orElseThrow())
                .action(ImpairmentKind.STORAGE))
        .isEqualTo(ImpairmentAction.RELOCATE);
  }

  private static NodeAffinityRule affinity(String id, String sid, int ofNode1, String comment) {
    return new NodeAffinityRule(
        id, services(sid), new TreeMap<>(Map.of(NODE1, ofNode1, NODE2, 1)), false, false, comment);
  }

  private static SortedSet<ServiceId> services(String sid) {
    return new TreeSet<>(Set.of(ServiceId.parse(sid)));
  }

  /** The name of a check's file has the fingerprint of the device's settings in fence.cfg. */
  @Test
  void theFenceDevicesRemainVerified() throws Exception {
    HaFiles ha = new HaFiles(tree);
    String on = "exit code 0: Status: ON";

    assertThat(new FenceCheckFiles(ha).read(NODE1, ha.fence().of(NODE1).getFirst()))
        .isEqualTo(new DeviceCheck(DeviceCheck.State.VERIFIED, 1_798_580_353_891L, 0, "node4", on));
    assertThat(new FenceCheckFiles(ha).read(NODE2, ha.fence().of(NODE2).getFirst()))
        .isEqualTo(new DeviceCheck(DeviceCheck.State.VERIFIED, 1_798_579_873_065L, 0, "node1", on));

    HaFiles later = new HaFiles(preview);
    for (NodeName member : List.of(NODE1, NODE2, NODE3)) {
      assertThat(
              new FenceCheckFiles(later).read(member, later.fence().of(member).getFirst()).state())
          .isEqualTo(DeviceCheck.State.VERIFIED);
    }
  }

  @Test
  void theLedgerKeepsTheEvidenceOfThePastFailure() throws Exception {
    LedgerFile ledger = new HaFiles(tree).ledger(NODE1);

    assertThat(ledger.open()).isEmpty();
    assertThat(ledger.proven()).isNull();
    assertThat(ledger.history()).hasSize(1);
    assertThat(ledger.history().getFirst())
        .hasSize(6)
        .contains(
            new LedgerFile.Entry(
                "read-back-off", 1_798_580_317_512L, 2306, "node2", "mock/node1: 2 of 2"));

    assertThat(new HaFiles(preview).ledger(NODE3).history())
        .extracting(List::size)
        .containsExactly(1, 5);
  }

  @Test
  void theIncidentKeepsItsNodeAndGuests() throws Exception {
    List<Incident> incidents =
        new JsonFile<>(tree, "priv/health/incidents.json", Incidents.class, Incidents.NONE)
            .read()
            .confirmed();

    assertThat(incidents)
        .extracting(Incident::number, Incident::detectionMs, Incident::notified, Incident::closed)
        .containsExactly(tuple(1, 18_150L, true, true));
    assertThat(incidents.getFirst().nodes())
        .extracting(
            Incident.LostNode::name,
            Incident.LostNode::lostMs,
            Incident.LostNode::proof,
            Incident.LostNode::provenMs,
            Incident.LostNode::returnedMs,
            lost -> lost.evidence().size())
        .containsExactly(
            tuple(
                "node1",
                1_798_580_315_206L,
                "fence-agent",
                1_798_580_317_512L,
                1_798_580_343_554L,
                4));
    assertThat(incidents.getFirst().guests())
        .extracting(
            Incident.AffectedGuest::vmid,
            Incident.AffectedGuest::managed,
            Incident.AffectedGuest::fate,
            Incident.AffectedGuest::to,
            Incident.AffectedGuest::runningMs)
        .containsExactly(
            tuple(100, true, Incident.Fate.RESTARTED, "node2", 1_798_580_332_699L),
            tuple(101, true, Incident.Fate.RESTARTED, "node2", 1_798_580_329_699L),
            tuple(109, false, Incident.Fate.DOWN, "", 0L));

    assertThat(
            new JsonFile<>(preview, "priv/health/incidents.json", Incidents.class, Incidents.NONE)
                .read()
                .confirmed())
        .extracting(
            Incident::number,
            Incident::provenMs,
            one -> one.nodes().getFirst().name(),
            one -> one.guests().getFirst().dataLoss())
        .containsExactly(
            tuple(1, 1_799_040_482_393L, "node1", "failed over to its replica on node3, 0 min old"),
            tuple(
                2, 1_799_040_822_517L, "node3", "failed over to its replica on node2, 0 min old"));
  }

  @Test
  void theAlertsKeepWhatWasNotified() throws Exception {
    assertThat(
            new JsonFile<>(tree, "priv/health/alerts.json", Alerts.class, Alerts.NONE)
                .read()
                .alerts())
        .hasSize(11)
        .extracting(
            Alert::id,
            Alert::subject,
            Alert::sinceMs,
            Alert::notified,
            Alert::goneMs,
            Alert::resolved)
        .contains(
            tuple(
                "nodes/silent:node2",
                Map.of("node", "node2"),
                1_798_579_870_795L,
                HealthStatus.WARNING,
                1_798_580_678_171L,
                true),
            tuple(
                "storages/bare",
                Map.of("node", "node3", "storage", "bare"),
                1_798_580_535_362L,
                HealthStatus.CRITICAL,
                0L,
                false));

    assertThat(
            new JsonFile<>(preview, "priv/health/alerts.json", Alerts.class, Alerts.NONE)
                .read()
                .alerts())
        .hasSize(9)
        .extracting(Alert::id, Alert::notified, Alert::correlationId)
        .contains(
            tuple(
                "firewall/waiting",
                HealthStatus.WARNING,
                "finding-003a48f1131b8cfb729ca13afed25c218795cee2"));
  }

  @Test
  void theBackupResultsNameTheirTasksAndArchives() throws Exception {
    String archive = ReleasedGuestsTest.CONTAINER_BACKUP;
    Map<VmId, BackupRecord> records =
        new BackupRecords(
                tree, NODE1, InstantSource.system(), ZoneOffset.UTC, directories -> Map.of())
            .all(List.of(NODE1, NODE2));

    assertThat(records)
        .containsOnlyKeys(new VmId(100), new VmId(103), new VmId(202), new VmId(203))
        .containsEntry(
            new VmId(203),
            new BackupRecord(
                1_798_580_591,
                1_798_580_684,
                0,
                Message.EMPTY,
                "UPID:node1:0000006E:00000008:6B3429BA:vzdump:203:root@pam:",
                new KeptArchive(archive, archive, 1_798_580_684)));

    String sealed = "sealed:backup/ct/203/2027-01-04T05:33:05Z";
    assertThat(
            new BackupRecords(
                    preview, NODE2, InstantSource.system(), ZoneOffset.UTC, directories -> Map.of())
                .all(List.of(NODE1, NODE2, NODE3)))
        .containsOnlyKeys(Stream.of(100, 101, 102, 103, 107, 202, 203).map(VmId::new).toList())
        .containsEntry(
            new VmId(203),
            new BackupRecord(
                1_799_040_804,
                1_799_040_788,
                0,
                Message.EMPTY,
                "UPID:node1:0000006B:00000012:6B3B2F0C:vzdump::root@pam:",
                new KeptArchive(sealed, sealed, 1_799_040_788)));
  }

  @Test
  void theRollingUpdateKeepsItsOptionsAndProgress() throws Exception {
    assertThat(new RunFile(tree, LOCK).read())
        .contains(
            new UpdateRun(
                "1798580963125",
                1,
                new UpdateOptions(
                    true,
                    "/mnt/shared/repo9/sample-tool.deb",
                    UpdateOptions.Reboot.NEVER,
                    false,
                    Set.of("storages"),
                    30),
                UpdateRun.State.DONE,
                "node1",
                1_798_580_963_125L,
                List.of(
                    new NodeProgress(
                        "node1",
                        NodeProgress.Step.DONE,
                        1_798_580_994_457L,
                        1,
                        false,
                        "b4b744cf-6361-4edc-bed3-4c7c070ad80d/441764",
                        Set.of(),
                        Set.of(),
                        Map.of(),
                        Message.EMPTY)),
                UpdateRun.Suspended.NOTHING,
                Message.EMPTY,
                List.of()));

    UpdateRun later = new RunFile(preview, LOCK).read().orElseThrow();
    assertThat(later.state()).isEqualTo(UpdateRun.State.DONE);
    assertThat(later.options().file()).isEqualTo("/mnt/shared/quorate.deb");
    assertThat(later.nodes())
        .extracting(NodeProgress::node, NodeProgress::packages)
        .containsExactly(tuple("node2", 9), tuple("node3", 9), tuple("node1", 0));
  }

  @Test
  void theStagedPackageIsKnown() throws Exception {
    PackageInstaller installer =
        new PackageInstaller(
            new Apt(argv -> ""), Journal.in(directory), node.state().resolve("update"));

    assertThat(installer.staged())
        .isEqualTo(
            new PackageInstaller.Staged(
                "1798580963125",
                List.of(new PackageChange("sample-tool", "1.0", "2.0", "local-deb")),
                "/var/lib/quorate/update/package.deb",
                "1798580963125-1",
                Message.EMPTY));

    assertThat(
            new PackageInstaller(
                    new Apt(argv -> ""),
                    Journal.in(previewNode.root()),
                    previewNode.state().resolve("update"))
                .staged()
                .changes())
        .hasSize(9)
        .contains(
            new PackageChange(
                "quorate",
                "0.1.0~git20261229.185629.5bea48263b",
                "0.4.0~git20270104.031611.406ebfb897",
                "local-deb"));
  }

  /**
   * The node's own queue has a notification from before its handover to the shared one. The queue
   * is only read: a delivery would contact the sample's targets.
   */
  @Test
  void theNotificationsStillWaitForTheirTargets() throws Exception {
    node.untar("operations.tar.gz", directory.resolve("operations"));
    TargetSender sender =
        new TargetSender(NODE1, tree, user -> Optional.empty(), directory.resolve("sendmail"));
    NotificationQueue queue =
        new NotificationQueue(
            NODE1,
            tree,
            LOCK,
            directory.resolve("operations/notification/var/lib/quorate/notifications"),
            new NoSenders(),
            sender,
            InstantSource.system());
    String title = "backup job 'weekly' on node node1 succeeded for 1 guest";

    assertThat(queue.pending()).hasSize(13);
    List<Delivery> backup =
        queue.pending().stream().filter(one -> one.notification().title().equals(title)).toList();
    assertThat(backup)
        .extracting(
            Delivery::attempts, Delivery::sender, Delivery::changedMs, one -> one.errors().keySet())
        .containsExactly(
            tuple(7, "node3", 1_798_580_931_734L, Set.of("hook", "relay")),
            tuple(0, "", 0L, Set.of()));
    assertThat(backup)
        .extracting(Delivery::notification)
        .allSatisfy(one -> {
          assertThat(one.time()).isEqualTo(1_798_580_525);
          assertThat(one.severity()).isEqualTo(Severity.INFO);
          assertThat(one.fields())
              .containsOnly(
                  entry("job-id", "weekly"), entry("hostname", "node1"), entry("type", "vzdump"));
          assertThat(one.text()).contains("Total size: 324.0 KiB");
          assertThat(one.data()).containsEntry("status-text", "backup successful");
          assertThat(sender.targets(one)).extracting(Section::id).contains("hook", "relay");
        });

    TargetSender laterSender =
        new TargetSender(NODE2, preview, user -> Optional.empty(), directory.resolve("sendmail"));
    assertThat(
            new NotificationQueue(
                    NODE2,
                    preview,
                    LOCK,
                    previewNode.state().resolve("notifications"),
                    new NoSenders(),
                    laterSender,
                    InstantSource.system())
                .pending())
        .extracting(Delivery::notification)
        .singleElement()
        .satisfies(one -> {
          assertThat(one.title()).isEqualTo("node node3 is back online");
          assertThat(one.data()).containsEntry("correlation-id", "incident-2");
          assertThat(laterSender.targets(one)).extracting(Section::id).containsExactly("hook");
        });
  }

  @Test
  void theWebhookKeepsItsCommentAndSecret() throws Exception {
    NotificationEntry hook =
        new NotificationEditor(tree, LOCK).get(NotificationEntryType.WEBHOOK, "hook");
    assertThat(hook.comment()).hasValue(Message.verbatim("Zürich: 100%"));
    assertThat(hook.header()).hasValue(List.of("name=Content-Type,value=YXBwbGljYXRpb24vanNvbg=="));
    assertThat(hook.maskedNames()).hasValue(List.of("name=key"));

    assertThat(
            new NotificationEditor(preview, LOCK)
                .get(NotificationEntryType.WEBHOOK, "hook")
                .maskedNames())
        .hasValue(List.of("name=key"));
  }

  @Test
  void theClaimOfAGuestIdKeepsItsTime() throws Exception {
    assertThat(tree.read(VmidClaims.path(new VmId(201))).map(VmidClaims::seconds))
        .contains(1_798_580_468L);
  }

  private record NoSenders() implements NotificationQueue.Membership {
    @Override
    public boolean clockAgrees() {
      return true;
    }

    @Override
    public List<NodeName> senders() {
      return List.of();
    }

    @Override
    public void log(Severity severity, String line) {}
  }
}
