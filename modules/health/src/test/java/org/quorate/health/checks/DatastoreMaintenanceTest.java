package org.quorate.health.checks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.backup.job.BackupRecipients;
import org.quorate.backup.job.BackupReport;
import org.quorate.clusterfs.client.status.PublishedStatus;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.BackupWriter;
import org.quorate.datastore.BootTest;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.IndexReader;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.Verification;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.datastore.format.DamagedData;
import org.quorate.datastore.format.DatastoreKey;
import org.quorate.datastore.format.Manifest;
import org.quorate.health.Words;
import org.quorate.health.datastore.DatastoreMaintenance;
import org.quorate.health.datastore.DatastoreStates;
import org.quorate.health.datastore.DatastoreStatus;
import org.quorate.health.datastore.DatastoreSync;
import org.quorate.health.datastore.MaintenanceRounds;
import org.quorate.health.datastore.StalledRestores;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.model.WatchedProgress;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.operations.tasks.Tasks;
import org.quorate.storage.BackupOwner;
import org.quorate.storage.key.ConfigurationTargets;
import org.quorate.storage.key.KeyRing;
import org.quorate.storage.key.KeyText;
import org.quorate.storage.node.Storages;
import org.quorate.storage.tracking.BackupTracking;
import org.quorate.storage.tracking.ChangeTracking;
import org.quorate.storage.tracking.DiskLineage;
import org.quorate.testing.Suite;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestUid;

/** Three nodes maintain real datastores. A task runs when the test says so, or never. */
class DatastoreMaintenanceTest {
  private static final StorageId MAIN = new StorageId("main");
  private static final StorageId COPY = new StorageId("copy");
  private static final Duration DAY = Duration.ofHours(25);
  private static final String ONLY_GC = "\tshared 1\n\tverify-schedule never\n";
  private static final String NO_JOBS = ONLY_GC + "\tgc-schedule never\n";

  private record Task(Upid upid, TaskBody body) {}

  private record Daemon(
      DatastoreMaintenance maintenance, MaintenanceRounds rounds, Tasks tasks, Storages storages) {}

  @TempDir Path dir;
  private TestCluster cluster;
  private final Map<Integer, Daemon> daemons = new TreeMap<>();
  private final List<Task> pending = new ArrayList<>();
  private Executor surveys = Runnable::run;
  private boolean writable = true;
  private int writes;
  private int changes;
  private int started;

  @BeforeEach
  void threeNodes() throws IOException {
    cluster = new TestCluster(dir, 3);
    Datastore.create(Files.createDirectory(dir.resolve("main")));
    Datastore.create(Files.createDirectory(dir.resolve("copy")));
    for (int id = 1; id <= 3; id++) {
      reach(id, "main", "copy");
      startDaemon(id);
    }
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private void startDaemon(int id) {
    NodeName node = TestCluster.name(id);
    DatastoreStates states = cluster.module.cluster().datastores();
    Storages storages = new Storages(cluster.tree.root().resolve("storage.cfg"), node);
    DatastoreMaintenance maintenance =
        new DatastoreMaintenance(
            node,
            storages,
            states,
            (_, edit) -> {
              if (!writable) {
                throw new IOException("read-only");
              }
              writes++;
              edit.call();
            });
    Tasks tasks =
        (type, on, user, body) -> {
          pending.add(new Task(new Upid(node, 1, ++started, 1, type, on, user.toString()), body));
          return pending.getLast().upid();
        };
    daemons.put(
        id,
        new Daemon(
            maintenance,
            new MaintenanceRounds(
                node, states, maintenance, tasks, () -> changes, work -> surveys.execute(work)),
            tasks,
            storages));
  }

  private Daemon node(int id) {
    return Objects.requireNonNull(daemons.get(id));
  }

  private void reach(int id, String... storages) {
    cluster.publish(
        id,
        PublishedStatus.STORAGES,
        Stream.of(storages)
            .map(name ->
                "{\"node\":\"node%d\",\"storage\":\"%s\",\"status\":\"available\",\"maxdisk\":100,\"disk\":1}"
                    .formatted(id, name))
            .toList()
            .toString());
  }

  private void define(String main, String copy) throws IOException {
    cluster.write(
        "storage.cfg",
        "datastore: main\n\tpath %s/main\n%s\ndatastore: copy\n\tpath %s/copy\n%s"
            .formatted(dir, main, dir, copy));
    after(Duration.ZERO);
  }

  /** Returns the tasks that have not run. */
  private List<String> after(Duration time) throws IOException {
    cluster.pass(time);
    for (Daemon daemon : daemons.values()) {
      daemon.rounds().run();
    }
    return pending.stream()
        .map(task -> task.upid().node() + " " + task.upid().type() + " " + task.upid().id())
        .toList();
  }

  /** Runs the pending tasks, and returns how they ended. */
  private List<String> finish(Progress log) {
    List<String> ends = new ArrayList<>();
    List<Task> tasks = List.copyOf(pending);
    pending.clear();
    tasks.forEach(task ->
        CurrentTask.run(
            task.upid(),
            () -> {
              try {
                task.body().run(log);
                ends.add("OK");
              } catch (Exception failed) {
                ends.add(ErrorText.describe(failed));
              }
            }));
    return ends;
  }

  private List<String> finish() {
    return finish(Progress.SILENT);
  }

  /** Leaves the cluster's record as it is in the middle of the pending task. */
  private void neverFinish() throws IOException {
    Path file = cluster.tree.root().resolve("priv/health/datastores.json");
    Path during = dir.resolve("during");
    finish(
        new WatchedProgress(
            Progress.SILENT,
            _ ->
                assertThatCode(() -> Files.copy(file, during, StandardCopyOption.REPLACE_EXISTING))
                    .doesNotThrowAnyException()));
    Files.move(during, file, StandardCopyOption.REPLACE_EXISTING);
  }

  private Datastore store(StorageId id) throws IOException {
    return node(1).storages().datastores().open(id);
  }

  private BackupId backUp(StorageId storage, String type, String guest, String... attributes)
      throws IOException {
    changes++;
    try (BackupWriter writer = store(storage).begin()) {
      ChunkIndex.Dynamic index = new ChunkIndex.Dynamic();
      index.add(writer.put(ByteBuffer.allocate(4096).putInt(0, changes)), 4096);
      writer.addIndex("data.didx", index.build());
      writer.addBlob("qemu-server.conf.blob", new byte[0]);
      own(writer, type, guest);
      Stream.of(attributes).forEach(name -> writer.attribute(name, "scsi0"));
      return writer.commit(
          new BackupId(
              type, guest, Instant.ofEpochSecond(Instant.now().getEpochSecond() - 1000 + changes)));
    }
  }

  /** Records this cluster and its guest, which is created if needed, as the owner. */
  private void own(BackupWriter writer, String type, String guest) throws IOException {
    GuestIdentities identities = new GuestIdentities(cluster.tree.root());
    Optional<GuestUid> uid = Optional.empty();
    if (!type.equals(BackupId.HOST)) {
      if (identities.owners(VmId.parse(guest)).present().isEmpty()) {
        String directory = "nodes/node1/" + (type.equals(BackupId.VM) ? "qemu-server" : "lxc");
        cluster.tree.directories(directory);
        cluster.tree.write(directory + "/" + guest + ".conf", "memory: 16\n");
      }
      uid = Optional.of(identities.require(VmId.parse(guest)));
    }
    new BackupOwner(identities.cluster().require(), uid, changes)
        .attributes()
        .forEach(writer::attribute);
  }

  private List<String> findings() throws Exception {
    return cluster.check("datastores").findings().stream()
        .map(found ->
            found.status().word() + " " + found.title().code().replace("finding.datastores.", ""))
        .toList();
  }

  @Test
  void withoutADatastoreNothingIsWritten() throws Exception {
    assertThat(node(1).rounds().run()).isTrue();
    assertThat(writes).isZero();
  }

  @Test
  void oneNodeCatchesUpMissedRunsOnce() throws Exception {
    define("\tshared 1\n", NO_JOBS);
    backUp(MAIN, "vm", "100");
    cluster.quorate = false;
    assertThat(after(Duration.ofDays(30))).isEmpty();
    cluster.quorate = true;
    assertThat(findings()).containsExactly("warning job-overdue", "warning job-overdue");
    after(Duration.ZERO);
    assertThat(after(Duration.ZERO))
        .containsExactly("node1 datastore-gc main", "node1 datastore-verify main");
    assertThat(finish()).containsExactly("OK", "OK");
    writes = 0;
    changes++;
    assertThat(after(Duration.ZERO)).isEmpty();
    assertThat(writes).isZero();
    assertThat(findings()).isEmpty();
    DatastoreStatus status = node(3).maintenance().status(MAIN);
    assertThat(status.unverified()).contains(0);
    assertThat(status.deduplication().orElseThrow()).isGreaterThan(1);
    assertThat(cluster.metrics())
        .contains("quorate_datastore_logical_bytes{storage=\"main\",node=\"\"} 4096");
  }

  @Test
  void eachNodeMaintainsItsLocalDatastore() throws Exception {
    define("\tverify-schedule never\n\tnodes node2,node3\n", NO_JOBS);
    assertThat(after(DAY)).containsExactly("node2 datastore-gc main", "node3 datastore-gc main");
  }

  @Test
  void aNodeThatReachesTheDatastoreTakesOver() throws Exception {
    define(ONLY_GC, NO_JOBS);
    after(DAY);
    neverFinish();
    daemons.remove(1);
    assertThat(after(Duration.ofDays(3))).isEmpty();
    assertThat(findings()).containsExactly("warning job-slow");
    assertThatThrownBy(() ->
            node(2)
                .maintenance()
                .collect(node(2).tasks(), UserId.ROOT, MAIN, Optional.empty(), false))
        .hasMessageContaining("already running on node 'node1'");
    cluster.host(1).reports = false;
    reach(2, "copy");
    assertThat(after(Duration.ofMinutes(5))).containsExactly("node3 datastore-gc main");
  }

  /** Only the first node sees the datastore as read-only during the action. */
  private void readOnlyOnFirst(String storage, Callable<?> action) throws Exception {
    Path identity = dir.resolve(storage + "/.quorate-datastore");
    Path hidden = Files.move(identity, dir.resolve("hidden"));
    action.call();
    Files.move(hidden, identity);
  }

  @Test
  void anotherNodeRunsTheJobsOfANodeWithAReadOnlyMount() throws Exception {
    define(ONLY_GC + "\tsync-to copy\n", NO_JOBS);
    Daemon first = Objects.requireNonNull(daemons.remove(1));
    changes++;
    readOnlyOnFirst("copy", first.rounds()::run);
    assertThat(after(DAY)).containsExactly("node2 datastore-sync main");
    assertThat(finish()).containsExactly("OK");

    changes++;
    readOnlyOnFirst("main", first.rounds()::run);
    assertThat(node(3).maintenance().status(MAIN).readOnly()).isFalse();
    assertThat(cluster.module.cluster().datastores().writers(MAIN))
        .map(NodeName::value)
        .containsExactly("node2", "node3");
    assertThat(after(Duration.ZERO)).containsExactly("node2 datastore-gc main");
  }

  @Test
  @Tag(Suite.DATASTORE)
  void aCollectionAndAVerificationFailOnARealReadOnlyMount() throws Exception {
    define(ONLY_GC, NO_JOBS);
    assertThat(after(DAY)).containsExactly("node1 datastore-gc main");
    String root = dir.resolve("main").toString();
    assertThat(new ProcessBuilder("mount", "-o", "bind,ro", root, root).start().waitFor()).isZero();
    try {
      assertThat(finish()).singleElement().asString().contains("read-only on this node");
      var started = node(1).maintenance().verify(node(1).tasks(), UserId.ROOT, MAIN);
      assertThat(finish()).singleElement().asString().contains("read-only on this node");
    } finally {
      new ProcessBuilder("umount", root).start().waitFor();
    }
  }

  @Test
  void aRunThatFailsOnAReadOnlyMountIsRepeatedOnAnotherNode() throws Exception {
    define(ONLY_GC, NO_JOBS);
    assertThat(after(DAY)).containsExactly("node1 datastore-gc main");
    readOnlyOnFirst("main", this::finish);
    assertThat(after(Duration.ofMinutes(11))).containsExactly("node2 datastore-gc main");
    assertThat(finish()).containsExactly("OK");
    assertThat(after(Duration.ofMinutes(11))).isEmpty();
    assertThat(findings()).isEmpty();
  }

  @Test
  void aRunThatDiedWithItsDaemonIsRepeatedAfterAPause() throws Exception {
    define(ONLY_GC, NO_JOBS);
    after(DAY);
    neverFinish();
    startDaemon(1);
    assertThat(after(Duration.ofMinutes(1))).isEmpty();
    assertThat(after(Duration.ofMinutes(10))).containsExactly("node1 datastore-gc main");
  }

  @Test
  void aHungDatastoreDelaysNoOtherAndCollectsNoThreads() throws Exception {
    define(ONLY_GC, ONLY_GC);
    List<Runnable> hung = new ArrayList<>();
    surveys = hung::add;
    after(DAY);
    pending.removeIf(task -> task.upid().id().equals("main"));
    finish();
    hung.clear();
    assertThat(after(DAY)).containsExactly("node1 datastore-gc copy");
    assertThat(hung).isEmpty();
  }

  @Test
  void aRunThatIsDatedInTheFuturePostponesNothing() throws Exception {
    define(ONLY_GC, NO_JOBS);
    after(Duration.ofDays(400));
    finish();
    assertThat(after(Duration.ofDays(-400))).containsExactly("node1 datastore-gc main");
  }

  @Test
  void aReadOnlyDatastoreHasNoJobs() throws Exception {
    Files.delete(dir.resolve("main/.quorate-datastore"));
    define("\tshared 1\n", NO_JOBS);
    assertThat(after(Duration.ofDays(30))).isEmpty();
    assertThat(findings()).isEmpty();
  }

  @Test
  void aFailureIsRecordedLateIfNeedBeAndLastsUntilASuccess() throws Exception {
    define(ONLY_GC, NO_JOBS);
    after(DAY);
    Files.move(dir.resolve("main"), dir.resolve("away"));
    writable = false;
    assertThat(finish()).doesNotContain("OK");
    writable = true;
    assertThat(after(Duration.ZERO)).isEmpty();
    assertThat(findings()).containsExactlyInAnyOrder("warning job-failed", "warning unreadable");
    Files.move(dir.resolve("away"), dir.resolve("main"));
    node(2).maintenance().collect(node(2).tasks(), UserId.ROOT, MAIN, Optional.empty(), false);
    finish();
    assertThat(findings()).isEmpty();
  }

  @Test
  void aMisplacedBackupIsAFindingAndAWarningOfEachJob() throws Exception {
    define(NO_JOBS, NO_JOBS);
    Path own = store(MAIN).directory(backUp(MAIN, "vm", "100"));
    Path renamed = Files.move(own, Path.of(own + ".keep"));
    List<String> warnings = new ArrayList<>();
    collect(false);
    node(1).maintenance().verify(node(1).tasks(), UserId.ROOT, MAIN);
    node(1)
        .maintenance()
        .sync(node(1).tasks(), UserId.ROOT, new DatastoreSync(MAIN, COPY, false, true));
    Progress log =
        new Progress() {
          @Override
          public void line(String text) {}

          @Override
          public void warn(String text) {
            warnings.add(text);
          }
        };
    assertThat(finish(log)).containsExactly("OK", "OK", "OK");
    assertThat(warnings).hasSize(3).allMatch(text -> text.contains(renamed.toString()));
    assertThat(findings()).containsExactly("warning unaccounted");
    Files.move(renamed, own);
    after(Duration.ofHours(1));
    assertThat(findings()).isEmpty();
  }

  @Test
  void aScheduledCollectionStopsAtAVanishedBackupUntilItIsForgotten() throws Exception {
    define(ONLY_GC, NO_JOBS);
    BackupId backup = backUp(MAIN, "vm", "100");
    Path chunk = store(MAIN).chunkFile(store(MAIN).backup(backup).index("data.didx").digest(0));
    after(Duration.ZERO);
    Files.move(dir.resolve("main/vm"), dir.resolve("away"));
    after(DAY);
    assertThat(finish()).singleElement().asString().contains(backup.toString());
    assertThat(chunk).exists();
    assertThat(findings()).containsExactlyInAnyOrder("warning unaccounted", "warning job-failed");
    collect(true);
    assertThat(finish()).containsExactly("OK");
    assertThat(chunk).doesNotExist();
    assertThat(findings()).isEmpty();
  }

  @Test
  void aSourceThatIsEmptyOrUnmountedCostsTheTargetNothing() throws Exception {
    define(NO_JOBS, NO_JOBS + "\tprune-backups keep-last=1\n");
    List<BackupId> copies = List.of(backUp(COPY, "vm", "100"), backUp(COPY, "vm", "100"));
    DatastoreSync sync = new DatastoreSync(MAIN, COPY, false, true);
    node(1).maintenance().sync(node(1).tasks(), UserId.ROOT, sync);
    assertThat(finish()).containsExactly("OK");
    Files.move(dir.resolve("main"), dir.resolve("away"));
    Files.createDirectory(dir.resolve("main"));
    node(1).maintenance().sync(node(1).tasks(), UserId.ROOT, sync);
    assertThat(finish()).singleElement().asString().contains("is mounted");
    assertThat(store(COPY).list()).isEqualTo(copies);
  }

  private void collect(boolean forgetMissing) throws IOException {
    node(1)
        .maintenance()
        .collect(node(1).tasks(), UserId.ROOT, MAIN, Optional.empty(), forgetMissing);
  }

  @Test
  void damageIsCriticalUntilTheGuestHasANewerBackup() throws Exception {
    define(NO_JOBS, NO_JOBS);
    BackupId first = backUp(MAIN, "vm", "100");
    Files.writeString(
        store(MAIN).chunkFile(store(MAIN).backup(first).index("data.didx").digest(0)), "rot");
    node(2).maintenance().verify(node(2).tasks(), UserId.ROOT, MAIN);
    assertThat(finish()).singleElement().asString().contains("1 backup is damaged");
    assertThat(findings()).containsExactly("critical damaged");
    backUp(MAIN, "vm", "100");
    after(Duration.ZERO);
    assertThat(findings()).containsExactly("warning damaged");
    store(MAIN).remove(first);
    after(Duration.ofHours(1));
    assertThat(findings()).isEmpty();
  }

  @Test
  void aSurveyMarksTheOtherUsersOfAChunkThatARestoreFoundDamaged() throws Exception {
    define(NO_JOBS, NO_JOBS);
    StoredBackup restored = store(MAIN).backup(backUp(MAIN, "vm", "100"));
    changes--; // the same content
    BackupId other = backUp(MAIN, "vm", "101");
    BackupId intact = backUp(MAIN, "vm", "102");
    ChunkIndex index = restored.index("data.didx");
    Files.writeString(store(MAIN).chunkFile(index.digest(0)), "rot");
    try (IndexReader reader = restored.reader(index)) {
      assertThatThrownBy(() -> reader.chunk(0)).isInstanceOf(DamagedData.class);
    }

    after(Duration.ofHours(1));

    assertThat(Verification.status(store(MAIN), other).map(Verification.Status::state))
        .contains(Verification.State.DAMAGED);
    assertThat(Verification.status(store(MAIN), intact)).isEmpty();
    assertThat(store(MAIN).root().resolve(".damaged").toFile().list()).hasSize(1);
  }

  @Test
  void aMismatchAndAFailedBootTestOutlastUntestedBackups() throws Exception {
    define(NO_JOBS, NO_JOBS);
    new BootTest(BootTest.State.FAILED, 1, 1, Message.verbatim("no answer"))
        .write(store(MAIN), backUp(MAIN, "vm", "100", BackupTracking.MISMATCH));
    BackupId second = backUp(MAIN, "vm", "100");
    after(Duration.ZERO);
    assertThat(findings()).containsExactly("critical bitmap-mismatch", "warning boot-test");
    new BootTest(BootTest.State.PASSED, 1, 1, Message.EMPTY).write(store(MAIN), second);
    after(Duration.ofDays(8));
    assertThat(findings()).isEmpty();
  }

  @Test
  void aMissedWriteOutlastsItsBackupAndSuspectBackupsAreReportedWhileTheyExist() throws Exception {
    define(NO_JOBS, NO_JOBS);
    BackupId suspect = backUp(MAIN, "ct", "200");
    BackupTracking failed =
        new BackupTracking(
            new ChangeTracking(cluster.tree.root()), new NodeName("node1"), MAIN, suspect);
    failed.follow(store(MAIN).backup(suspect));
    failed.missed(DiskLineage.FILES);
    assertThat(findings()).containsExactly("critical bitmap-mismatch");
    after(Duration.ZERO);
    assertThat(findings())
        .containsExactlyInAnyOrder("critical bitmap-mismatch", "critical suspect");
    assertThat(store(MAIN).annotation(suspect, StoredBackup.SUSPECT)).isPresent();

    backUp(MAIN, "ct", "200", "tracking.files");
    after(Duration.ofDays(8));
    assertThat(findings()).containsExactly("warning suspect");
    store(MAIN).remove(suspect);
    after(Duration.ofHours(1));
    assertThat(findings()).isEmpty();
  }

  @Test
  void anOldUnfinishedBackupIsReportedAndCanBeAborted() throws Exception {
    define(NO_JOBS, NO_JOBS);
    try (var _ = store(MAIN).begin()) {
      after(Duration.ofDays(4));
      assertThat(findings()).containsExactly("warning writer");
      node(1)
          .maintenance()
          .collect(
              node(1).tasks(),
              UserId.ROOT,
              MAIN,
              Optional.of(store(MAIN).writers().getFirst().name()),
              false);
      finish();
      assertThat(findings()).isEmpty();
    }
  }

  @Test
  void aSyncPrunesOnlyItsGuestsAndOnlyRootCopiesAPlainConfiguration() throws Exception {
    define(NO_JOBS + "\tsync-to copy\n", NO_JOBS + "\tprune-backups keep-last=1\n");
    backUp(MAIN, "vm", "100");
    List<BackupId> kept =
        List.of(backUp(MAIN, "vm", "100"), backUp(COPY, "vm", "101"), backUp(COPY, "vm", "101"));
    BackupId secrets = backUp(MAIN, "host", "test", Manifest.WITHOUT_SECRETS);
    reach(1, "main");
    assertThat(after(DAY)).containsExactly("node2 datastore-sync main");
    List<String> lines = new ArrayList<>();
    Progress log =
        new Progress() {
          @Override
          public void line(String text) {
            lines.add(text);
          }

          @Override
          public void warn(String text) {
            throw new AssertionError(text);
          }
        };
    assertThat(finish(log)).containsExactly("OK");
    assertThat(lines).anyMatch(line -> line.contains("'pvesm sync main copy' as root@pam"));
    assertThat(store(COPY).list()).isEqualTo(kept);
    assertThat(store(MAIN).list()).hasSize(3);
    ConfigurationTargets guarded = new ConfigurationTargets(cluster.tree.root());
    assertThat(guarded.contains(COPY)).isFalse();
    node(2)
        .maintenance()
        .sync(node(2).tasks(), UserId.ROOT, new DatastoreSync(MAIN, COPY, false, true));
    finish();
    assertThat(store(COPY).list()).hasSize(4).contains(secrets);
    assertThat(guarded.contains(COPY)).isTrue();
  }

  @Test
  void secretsInClearTextAreReportedAndNeverSynced() throws Exception {
    define(NO_JOBS, NO_JOBS);
    BackupId old = backUp(MAIN, "host", "test");
    node(2)
        .maintenance()
        .sync(node(2).tasks(), UserId.ROOT, new DatastoreSync(MAIN, COPY, false, true));
    finish();
    assertThat(store(COPY).list()).isEmpty();
    after(Duration.ofMinutes(1));
    assertThat(findings()).containsExactly("warning secrets");
    assertThat(store(MAIN).list()).containsExactly(old);
  }

  @Test
  void anotherClustersBackupsAreNeitherPrunedByASyncNorHideDamage() throws Exception {
    define(NO_JOBS, NO_JOBS + "\tprune-backups keep-last=1\n");
    BackupId ours = backUp(MAIN, "vm", "100");
    List<BackupId> theirs = new ArrayList<>();
    for (int seconds : List.of(-100, 100)) {
      try (BackupWriter writer = store(seconds < 0 ? COPY : MAIN).begin()) {
        Instant time = ours.time().plusSeconds(seconds);
        new BackupOwner("far", Optional.of(GuestUid.random()), time.getEpochSecond())
            .attributes()
            .forEach(writer::attribute);
        writer.addBlob("qemu-server.conf.blob", new byte[0]);
        theirs.add(writer.commit(new BackupId("vm", "100", time)));
      }
    }
    node(1)
        .maintenance()
        .sync(node(1).tasks(), UserId.ROOT, new DatastoreSync(MAIN, COPY, false, true));
    assertThat(finish()).containsExactly("OK");
    assertThat(store(COPY).list()).containsExactly(theirs.getFirst(), ours, theirs.getLast());

    Files.writeString(
        store(MAIN).chunkFile(store(MAIN).backup(ours).index("data.didx").digest(0)), "rot");
    node(2).maintenance().verify(node(2).tasks(), UserId.ROOT, MAIN);
    finish();
    assertThat(findings()).containsExactly("critical damaged");
  }

  @Test
  void aKeyMustExistAndBeExportedAndThenLetsSecretsBeSynced() throws Exception {
    DatastoreKey key = DatastoreKey.generate();
    String encrypted = NO_JOBS + "\tencryption-key " + key.fingerprint() + "\n";
    define(encrypted + "\tsync-to copy\n", encrypted);
    assertThat(findings()).containsOnly("critical key-missing");
    cluster.write(KeyRing.keyFile(key.fingerprint()), KeyText.format(key).reveal());
    assertThat(findings()).containsOnly("warning key-unexported");
    cluster.write(KeyRing.exportFile(key.fingerprint()), "1");
    assertThat(findings()).isEmpty();
    BackupId secrets = backUp(MAIN, "host", "test");
    after(DAY);
    assertThat(finish()).containsExactly("OK");
    assertThat(store(COPY).list()).containsExactly(secrets);
  }

  @Test
  void aLiveRestoreThatDoesNotAdvanceIsCritical() throws Exception {
    NodeName node = TestCluster.name(2);
    var restores =
        List.of(
            new StalledRestores.Restore(100, 40, Optional.empty(), cluster.now.getEpochSecond()));
    assertThat(StalledRestores.update(cluster, node, restores, cluster.now)).isEmpty();
    assertThat(findings()).isEmpty();
    cluster.pass(Duration.ofMinutes(6));
    cluster.publish(
        2,
        StalledRestores.KEY,
        StalledRestores.update(cluster, node, restores, cluster.now).orElseThrow());
    assertThat(findings()).containsExactly("critical live-restore");
    cluster.publish(
        2,
        StalledRestores.KEY,
        StalledRestores.update(cluster, node, List.of(), cluster.now).orElseThrow());
    assertThat(findings()).isEmpty();
    var failed =
        List.of(
            new StalledRestores.Restore(
                100, 40, Optional.of(Words.period(DAY)), cluster.now.getEpochSecond()));
    cluster.publish(
        2,
        StalledRestores.KEY,
        StalledRestores.update(cluster, node, failed, cluster.now).orElseThrow());
    assertThat(findings()).containsExactly("critical live-restore");
  }

  @Test
  void aDatastoreThatBecomesReadOnlyIsReported() throws Exception {
    define(ONLY_GC, NO_JOBS);
    after(DAY);
    finish();
    Files.delete(dir.resolve("main/.quorate-datastore"));
    after(Duration.ofHours(1));
    assertThat(findings()).containsExactly("warning read-only");
    define(NO_JOBS, NO_JOBS);
    assertThat(findings()).isEmpty();
  }

  @Test
  void anotherNodesConfigurationOfTheSameSecondIsNoConflict() throws Exception {
    define(NO_JOBS, NO_JOBS);
    try (BackupWriter writer = store(COPY).begin()) {
      writer.addBlob("a.blob", new byte[1]);
      writer.commit(backUp(MAIN, "host", "test", Manifest.WITHOUT_SECRETS));
    }
    node(1)
        .maintenance()
        .sync(node(1).tasks(), UserId.ROOT, new DatastoreSync(MAIN, COPY, false, true));
    assertThat(finish()).containsExactly("OK");
  }

  @Test
  void aSyncDuringABootTestKeepsTheLastCopyThatBooted() throws Exception {
    define(NO_JOBS + "\tsync-to copy\n", NO_JOBS + "\tprune-backups keep-last=1\n");
    BootTest passed = new BootTest(BootTest.State.PASSED, 1, 1, Message.EMPTY);
    BackupId first = backUp(MAIN, "vm", "100");
    passed.write(store(MAIN), first);
    BackupId renamed = new BackupId("vm", "100", first.time().plusSeconds(1));
    try (BackupWriter sameName = store(COPY).begin()) {
      own(sameName, "vm", "100");
      sameName.commit(first);
    }
    changes += 10;
    BackupId second = backUp(MAIN, "vm", "100");
    after(DAY);
    finish();
    assertThat(store(COPY).list()).containsExactly(renamed, second);

    passed.write(store(MAIN), second);
    after(DAY);
    finish();
    assertThat(store(COPY).list()).containsExactly(second);
  }

  @Test
  void aSyncTargetTakesPlainBackupsUntilItHasBeenWrittenWithAKey() throws Exception {
    DatastoreKey key = DatastoreKey.generate();
    cluster.write(KeyRing.keyFile(key.fingerprint()), KeyText.format(key).reveal());
    cluster.write(KeyRing.exportFile(key.fingerprint()), "1");
    String encrypted = NO_JOBS + "\tencryption-key " + key.fingerprint() + "\n";
    define(encrypted + "\tsync-to copy\n", NO_JOBS);
    BackupId backup = backUp(MAIN, "vm", "100");
    after(DAY);
    finish();
    assertThat(node(1).storages().datastores().openForWriting(COPY).list()).containsExactly(backup);

    define(encrypted + "\tsync-to copy\n", encrypted);
    after(DAY);
    finish();
    define(encrypted, NO_JOBS);
    assertThatThrownBy(() -> node(1).storages().datastores().openForWriting(COPY))
        .hasMessageContaining("takes no unencrypted backups");
  }

  @Test
  void configurationBackupsThatStopOrFailAreReportedUntilThereIsANewOne() throws Exception {
    define(NO_JOBS, NO_JOBS);
    String job = "vzdump: config\n\tschedule hourly\n\tstorage main\n\tcluster-config 1\n";
    cluster.write("jobs.cfg", job);
    cluster.module.saveBackups();
    after(Duration.ofHours(2));
    assertThat(findings()).isEmpty();
    cluster.module.backupFinished(
        new BackupReport(
            BackupRecipients.of(Map.of("job-id", "config")),
            List.of(),
            Message.verbatim("no space"),
            List.of()),
        Progress.SILENT);
    saveConfiguration("another-cluster");
    assertThat(findings()).containsExactly("warning config-failed");
    saveConfiguration("test");
    assertThat(findings()).isEmpty();

    after(DAY);
    assertThat(findings()).containsExactly("warning config-overdue");
    for (String changed :
        List.of(
            job + "\tenabled 0\n",
            job.replace("hourly", "daily"),
            job.replace("cluster-config", "all"))) {
      cluster.write("jobs.cfg", changed);
      assertThat(findings()).isEmpty();
    }
  }

  private void saveConfiguration(String name) throws IOException {
    try (BackupWriter writer = store(MAIN).begin()) {
      writer.addBlob("a.blob", new byte[1]);
      writer.attribute(Manifest.WITHOUT_SECRETS, "1");
      writer.commit(
          new BackupId(BackupId.HOST, name, Instant.ofEpochSecond(cluster.now.getEpochSecond())));
    }
    changes++;
    after(Duration.ZERO);
  }
}
