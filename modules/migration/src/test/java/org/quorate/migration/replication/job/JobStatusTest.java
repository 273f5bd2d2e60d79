package org.quorate.migration.replication.job;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.guest.NodeParts;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.WiredMigration;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.config.Section;
import org.quorate.model.json.JsonData;
import org.quorate.storage.node.Storages;
import org.quorate.tree.SectionFile;
import org.quorate.tree.Tree;
import org.quorate.tree.replication.LocalData;
import org.quorate.tree.replication.ReplicationJob;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;

/** Tests a job's status and schedule as its guest, its disks and the clock change. */
class JobStatusTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final VmId VM = new VmId(100);
  private static final String DISK = "scsi0: tank:100/vm-100-disk-0.raw,size=1G\n";

  @TempDir private Path dir;
  private Instant now = Instant.parse("2026-12-22T10:00:00Z");
  private VmConfigStore store;
  private ReplicationJobs jobs;
  private int syncs;

  @BeforeEach
  void aGuestWithAWeeklyJob() throws Exception {
    Path pve = Files.createDirectories(dir.resolve("pve"));
    Files.createDirectories(pve.resolve("nodes/node2"));
    job("node2", "node1");
    store = new VmConfigStore(pve.resolve("nodes"), NODE1);
    store.create(VM, config(DISK));
    Tree tree = new Tree(pve, Tree.LIMIT);
    var guests =
        new WiredMigration(
            NodeParts.of(
                GuestSettings.of(NODE1, pve, dir.resolve("run")),
                new Storages(pve.resolve("storage.cfg"), NODE1)),
            ClusterPeers.ALONE);
    jobs =
        new ReplicationJobs(
            tree,
            new SectionFile(tree, (path, edit) -> edit.call(), ReplicationJob.FILE),
            NODE1,
            guests.replication(),
            guests.ownership(),
            guests.replicating.syncViews.admission(),
            new CatalogOnly(),
            dir.resolve("state"),
            () -> now);
  }

  private void job(String target, String source) throws IOException {
    Files.writeString(
        dir.resolve("pve/replication.cfg"),
        "local: 100-0\n\ttarget %s\n\tsource %s\n\tschedule sun 03:00\n".formatted(target, source));
  }

  private static VmConfig config(String text) {
    return VmConfig.parse(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Records a sync without copying anything. */
  private final class CatalogOnly implements Replicator {
    @Override
    public Optional<Long> copy(ReplicationJob job, Progress progress) throws IOException {
      Map<String, Long> bytes = new HashMap<>();
      for (var disk :
          store.catalogs().lookup().disks(store.read(VM).orElseThrow().text()).disks()) {
        bytes.put(disk.volume(), disk.bytes());
      }
      String id = ReplicaCatalogs.random();
      store
          .catalogs()
          .change(
              VM,
              catalog ->
                  catalog
                      .identifying(bytes.keySet(), ReplicaCatalogs::random)
                      .sending(job.target(), job.number(), id, now.getEpochSecond(), bytes)
                      .reported(job.target(), Optional.of(id), bytes.keySet()));
      syncs++;
      return Optional.of(now.getEpochSecond());
    }

    @Override
    public void remove(ReplicationJob job, Progress progress) {
      throw new AssertionError("no job is removed");
    }
  }

  /** Lets half a minute pass, and returns how many jobs ran. */
  private int tick() throws IOException {
    now = now.plusSeconds(30);
    int before = syncs;
    jobs.maintain();
    jobs.due().forEach(jobs::run);
    return syncs - before;
  }

  @SuppressWarnings("unchecked")
  private Map<String, Object> status() throws IOException {
    return (Map<String, Object>)
        Objects.requireNonNull(
            JsonData.of(jobs.row(jobs.statuses(jobs.here()).getFirst(), Optional.empty())));
  }

  private Path published() {
    return dir.resolve("pve/nodes/node1/replicas");
  }

  @Test
  void aNewGuestInheritsNothingFromADestroyedOneWithItsId() throws Exception {
    tick();
    assertThat(status()).containsEntry("last_sync", now.getEpochSecond());

    Files.writeString(published(), "100-0 node2 " + now.getEpochSecond());

    store.delete(VM);
    store.create(VM, config(DISK));

    assertThat(status()).containsEntry("last_sync", 0L).containsEntry("last_try", 0L);
    assertThat(published()).isEmptyFile();
    assertThat(tick()).isOne();
  }

  @Test
  void aNewDiskIsNamedAndSyncedSoon() throws Exception {
    tick();
    assertThat(tick()).isZero();

    store.write(VM, config(DISK + "scsi1: tank:100/vm-100-disk-1.raw,size=1G\n"));

    assertThat(status())
        .containsEntry("error", "HA cannot fail over to this replica: scsi1 is not in the replica");
    jobs.maintain();
    assertThat(tick()).isOne();
    assertThat(status()).doesNotContainKey("error");
  }

  @Test
  void aDiskThatIsNeverReplicatedIsAWarningAndCausesNoExtraSyncs() throws Exception {
    store.write(VM, config(DISK + "scsi1: tank:100/vm-100-disk-1.raw,replicate=0\n"));
    tick();

    assertThat(status())
        .containsEntry("warning", "HA cannot fail over to this replica: scsi1 has replicate=0")
        .doesNotContainKey("error");
    assertThat(tick()).isZero();
  }

  @Test
  void aJobIsReversedAsSoonAsItsGuestHasMigratedToItsTarget() throws Exception {
    tick();
    long left = now.getEpochSecond();
    job("node1", "node2");

    assertThat(status()).containsEntry("target", "node2").containsEntry("last_sync", left);
    jobs.maintain();
    assertThat(dir.resolve("pve/replication.cfg"))
        .content()
        .contains("target node2\n\tsource node1");
  }

  @Test
  void aJobWithNoOtherNodeIsNeverOk() throws Exception {
    job("node1", "node1");

    assertThat(status().get("error")).asString().contains("own node as its target");
    assertThat(tick()).isZero();
  }

  @Test
  void aJobRunsAtOnceAfterTheClockWasSetBack() throws Exception {
    tick();
    now = now.minus(Duration.ofDays(1));

    assertThat(tick()).isOne();

    assertThat(jobs.log("100-0")).anyMatch(line -> line.contains("the system clock was set back"));
    assertThat(status()).containsEntry("last_sync", now.getEpochSecond());
    assertThat(tick()).isZero();
  }

  @Test
  void aReplicaOfAnEarlierReleaseCountsOnlyUntilTheDisksChange() throws Exception {
    Files.writeString(published(), "100-0 " + NODE2 + " 1000\n");
    assertThat(status()).containsEntry("last_sync", 1000L).doesNotContainKey("error");

    store.write(VM, config(DISK + "scsi1: tank:100/vm-100-disk-1.raw,size=1G\n"));

    assertThat(status()).containsEntry("last_sync", 1000L);
    assertThat(status().get("error")).asString().contains("scsi1 is not in the replica");
  }

  @Test
  void aJobRunsAtOnceForANewHostAndWaitsForAnUnavailableStorage() throws Exception {
    tick();
    Path file = dir.resolve("pve").resolve(LocalData.path(NODE2));
    String ended =
        LocalData.NONE.ended(NODE2, Map.of(VM, store.catalogs().read(VM).orElseThrow())).text();
    Files.writeString(file, ended.replace("MISSING", "UNAVAILABLE"));
    assertThat(tick()).isZero();
    assertThat(status().get("error")).asString().contains("unavailable on the target");

    Files.writeString(file, ended);
    assertThat(status().get("error")).asString().contains("reinstalled");
    assertThat(tick()).isOne();
    assertThat(status()).doesNotContainKey("error");
  }

  @Test
  void aFailureFromBeforeAReinstallationDoesNotDelayTheJob() throws Exception {
    Section job = jobs.here().getFirst();
    JobState failed = JobState.NEW.begun(1000).failed(Message.verbatim("no such cluster node"));
    assertThat(
            new JobStatus(job, failed, Optional.empty(), Optional.empty(), Optional.empty(), 500)
                .next(1010))
        .contains(1300L);
    assertThat(
            new JobStatus(job, failed, Optional.empty(), Optional.empty(), Optional.empty(), 1005)
                .next(1010))
        .contains(1020L);
  }

  @Test
  void aStoredErrorKeepsItsCodeAndItsText() throws Exception {
    Path file = dir.resolve("states.json");
    JobState failed = JobState.NEW.failed(JobReversal.noTarget("100-0"));
    new JobStates(file).put("100-0", failed);
    assertThat(new JobStates(file).of("100-0")).isEqualTo(failed);
    assertThat(file)
        .content()
        .contains("\"error\":\"job '100-0' has", "\"wanted\":false", "lastSync");
  }

  @Test
  void aNodeIsIdleOnlyWithoutJobsAndCleanupNotes() throws IOException {
    AtomicInteger cleanups = new AtomicInteger();
    assertThat(tick()).isOne();
    assertThat(jobs.startDue(cleanups::incrementAndGet)).isFalse();
    Files.delete(dir.resolve("pve/replication.cfg"));
    assertThat(jobs.startDue(cleanups::incrementAndGet)).isTrue();
    assertThat(cleanups).hasValue(0);
    Files.createFile(
        Files.createDirectories(dir.resolve("pve/nodes/node1/obsolete-replicas")).resolve("101"));
    assertThat(jobs.startDue(cleanups::incrementAndGet)).isFalse();
    assertThat(cleanups).hasValue(1);
  }

  @Test
  void theNextGuestWithTheVmidGetsNeitherLogNorState() throws Exception {
    tick();
    assertThat(jobs.log("100-0")).isNotEmpty();

    store.delete(VM);
    assertThat(jobs.log("100-0")).isEmpty();
    store.create(VM, config(DISK));

    assertThat(jobs.log("100-0")).isEmpty();
    assertThat(status()).containsEntry("last_try", 0L);
  }
}
