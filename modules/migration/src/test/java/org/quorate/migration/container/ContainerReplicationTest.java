package org.quorate.migration.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.container.config.ContainerConfig;
import org.quorate.guest.recovery.Restarts;
import org.quorate.migration.RealJobs;
import org.quorate.migration.replication.SyncBase;
import org.quorate.migration.replication.job.FinalSync;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.SyncRequest;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeId;
import org.quorate.tree.replication.ReplicaState;

/** Replicas of a stopped container's images and directories. */
class ContainerReplicationTest extends ContainerNodes {
  private byte[] content;

  @BeforeEach
  void aReplicatedContainer() throws Exception {
    content = image("own", RAW);
    Files.writeString(
        Files.createDirectories(path(NODE1, "own", DIRECTORY)).resolve("file"), "first");
    configure("rootfs: own:" + RAW + ",size=1M", "mp0: own:" + DIRECTORY + ",mp=/data,size=0T");
    replicateTo(NODE2);
    sync(NODE1, NODE2);
  }

  /** Zeros replace data, and data replaces zeros. */
  private void write(NodeName node, String text) throws IOException {
    content = content.clone();
    Arrays.fill(content, 0, 300_000, (byte) 0);
    Arrays.fill(content, 700_000, 700_100, (byte) text.hashCode());
    Files.write(path(node, "own", RAW), content);
    Files.writeString(path(node, "own", DIRECTORY).resolve("file"), text);
  }

  private void assertHas(NodeName node, byte[] image, String text) {
    assertThat(path(node, "own", RAW)).hasBinaryContent(image);
    assertThat(path(node, "own", DIRECTORY).resolve("file")).hasContent(text);
    assertThat(files(node, "own")).containsExactly(DIRECTORY, RAW);
  }

  private boolean canStartOn(NodeName node, NodeName owner) throws IOException {
    return guests(node)
        .replication()
        .catalogs()
        .lookup()
        .of(CT, owner)
        .flatMap(all -> all.on(node))
        .filter(ReplicaState::canStart)
        .isPresent();
  }

  @Test
  void eachSyncUpdatesTheReplica() throws Exception {
    assertHas(NODE2, content, "first");
    assertThat(canStartOn(NODE2, NODE1)).isTrue();
    write(NODE1, "second");

    sync(NODE1, NODE2);

    assertHas(NODE2, content, "second");
    assertHas(NODE1, content, "second");
  }

  @Test
  void aGrownImageInvalidatesTheReplicaUntilItsNextSync() throws Exception {
    content = Arrays.copyOf(content, 2 << 20);
    Files.write(path(NODE1, "own", RAW), content);
    ContainerConfig config = containers(NODE1).config(CT);
    wiring(NODE1)
        .store
        .write(CT, config.with(config.rootfs().orElseThrow().withSize(new DiskSize(2 << 20))));
    assertThat(canStartOn(NODE2, NODE1)).isFalse();

    sync(NODE1, NODE2);

    assertHas(NODE2, content, "first");
    assertThat(canStartOn(NODE2, NODE1)).isTrue();
  }

  @Test
  void aSyncThatIsNotCommittedLeavesThePreviousRecoveryPoint() throws Exception {
    byte[] before = content;
    write(NODE1, "second");
    hook =
        step -> {
          if (step.equals("before complete") || step.equals("before keep")) {
            throw new Refused("unreachable");
          }
        };
    assertThatThrownBy(() -> sync(NODE1, NODE2)).hasMessageContaining("unreachable");

    failOver(NODE1, NODE2);

    assertHas(NODE2, before, "first");
  }

  @Test
  void afterAFailoverTheFailedNodeKeepsItsDataAsConflictCopies() throws Exception {
    byte[] synced = content;
    write(NODE1, "unreplicated");

    failOver(NODE1, NODE2);
    offline.clear();
    guests(NODE1).replication().cleanUp();

    assertHas(NODE2, synced, "first");
    List<String> kept = files(NODE1, "own");
    assertThat(kept).hasSize(2).allMatch(name -> name.contains("-conflict-"));
    assertThat(path(NODE1, "own", kept.getFirst()).resolve("file")).hasContent("unreplicated");
    assertThat(path(NODE1, "own", kept.getLast())).hasBinaryContent(content);
    sync(NODE2, NODE1);
    assertThat(path(NODE1, "own", RAW)).hasBinaryContent(synced);
  }

  @Test
  void aTakeoverThatEndedBeforeItRemovedTheReplicasRecordCanBeRepeated() throws Exception {
    awaitApplied(NODE2);
    Path record = wiring(NODE2).node.settings.replicas().resolve(CT.toString());
    byte[] before = Files.readAllBytes(record);
    failOver(NODE1, NODE2);
    Files.write(record, before);

    wiring(NODE2).run.locker.lock(CT).close();

    assertHas(NODE2, content, "first");
    assertThat(record).doesNotExist();
  }

  @Test
  void theRecoveryRecordsTheReplicaThatAMigrationLeftBehind() throws Exception {
    Path records = wiring(NODE1).node.settings.replicas();
    Path away = dir.resolve("away");
    hook =
        step -> {
          if (step.equals("after confirm")) {
            Files.move(Files.createDirectories(records), away);
            Files.createFile(records);
          }
        };
    assertThatThrownBy(() -> migrate(NODE1, NODE2)).hasMessageContaining("has not confirmed");
    Files.delete(records);
    Files.move(away, records);

    restart(NODE1);
    recover(NODE1);
    write(NODE2, "second");
    sync(NODE2, NODE1);

    assertSettledOn(NODE2);
    assertHas(NODE1, content, "second");
  }

  @Test
  void theRecoveryOfAnAbortedMigrationListsNoReplicaOnItsSource() throws Exception {
    hook =
        step -> {
          if (step.equals("after confirm")) {
            throw new Restarts.Crash();
          }
        };
    assertThatThrownBy(() -> migrate(NODE1, NODE2)).isInstanceOf(Restarts.Crash.class);

    restart(NODE1);
    recover(NODE1);

    assertSettledOn(NODE1);
    assertThat(wiring(NODE1).store.catalogs().read(CT).orElseThrow().replica(NODE1)).isEmpty();
  }

  @Test
  void aMigrationSyncsTheReplicaAndLeavesOneBehind() throws Exception {
    write(NODE1, "second");

    migrate(NODE1, NODE2);

    assertSettledOn(NODE2);
    assertHas(NODE2, content, "second");
    assertThat(guests(NODE1).replication().holding(CT).disks()).hasSize(2);
    write(NODE2, "third");
    migrate(NODE2, NODE1);
    assertSettledOn(NODE1);
    assertHas(NODE1, content, "third");
  }

  @Test
  void aMigrationCopiesTheVolumesThatAreNotReplicated() throws Exception {
    String extra = "900320/vm-900320-disk-2.raw";
    byte[] excluded = image("other", extra);
    wiring(NODE1)
        .store
        .write(
            CT,
            containers(NODE1).config(CT).with("mp1", "other:" + extra + ",mp=/cache,replicate=0"));
    assertThatThrownBy(() -> migrate(NODE1, NODE2, to("other")))
        .hasMessageContaining("has a replica on node 'node2'");

    migrate(NODE1, NODE2);

    assertSettledOn(NODE2);
    assertThat(path(NODE2, "other", extra)).hasBinaryContent(excluded);
    assertThat(files(NODE1, "other")).isEmpty();
    assertHas(NODE1, content, "first");
  }

  @Test
  void aContainerWhoseReplicaLacksAVolumeReturnsToItsFormerNode() throws Exception {
    write(NODE1, "second");
    Files.delete(path(NODE2, "own", RAW));
    failOver(NODE1, NODE2);
    offline.clear();
    assertThatThrownBy(() -> migrate(NODE2, NODE3)).hasMessageContaining("lacks a disk");

    migrate(NODE2, NODE1);

    assertSettledOn(NODE1);
    assertHas(NODE1, content, "second");
  }

  @Test
  void removingTheReplicaFreesOnlyTheTargetsVolumes() throws Exception {
    guests(NODE1).replication().remove(CT, NODE2);

    assertThat(files(NODE2, "own")).isEmpty();
    assertHas(NODE1, content, "first");
  }

  @Test
  void aRepeatedRemovalKeepsAVolumeThatOnlyHasTheNameOfAnIncomingCopy() throws Exception {
    awaitApplied(NODE2);
    Path foreign = Files.write(path(NODE2, "own", CT + "/vm-900320-disk-4.raw"), content);
    Files.write(foreign.resolveSibling(".vm-900320-disk-4.raw.arriving"), new byte[1 << 20]);
    Path obstacle =
        Files.createDirectories(
            foreign.resolveSibling(".vm-900320-disk-5.qcow2.arriving/not-empty"));
    Files.writeString(
        wiring(NODE2).node.settings.replicas().resolve(CT.toString()),
        """
        arriving 89abcdef01234567 1766520900 COMPLETE before.sync
        next own:900320/vm-900320-disk-4.raw RAW 1048576 NOTHING
        next own:900320/vm-900320-disk-5.qcow2 QCOW2 1048576 NOTHING
        """,
        StandardOpenOption.APPEND);
    LocalReplicas replicas = guests(NODE2).replicating.replicas;
    assertThatThrownBy(() -> replicas.remove(CT)).isInstanceOf(IOException.class);
    Files.delete(obstacle);

    replicas.remove(CT);

    assertThat(files(NODE2, "own")).containsExactly(CT + "/vm-900320-disk-4.raw");
    assertThat(foreign).hasBinaryContent(content);
  }

  @Test
  void aCleanupThatFailsDoesNotHideWhyASyncWasRefused() throws Exception {
    Path leftover = path(NODE2, "own", CT + "/.vm-900320-disk-5.qcow2.arriving");
    Files.createDirectories(leftover.resolve("not-empty"));
    ReplicaDisk disk =
        new ReplicaDisk(
            VolumeId.parse("own:900320/vm-900320-disk-5.qcow2"),
            DiskFormat.QCOW2,
            1 << 20,
            SyncBase.NOTHING);
    SyncRequest request = new SyncRequest(CT, NODE1, 0, SyncPoint.of(1, 1), List.of(disk));
    assertThatThrownBy(() -> guests(NODE2).replication().openStream(request, Optional.empty()))
        .hasMessageContaining("is not a transfer of a container's volume")
        .satisfies(failed -> assertThat(failed.getSuppressed()).hasSize(1));
  }

  private FinalSync finalSync(String optionsOfNode2, Duration stallLimit) throws IOException {
    Files.writeString(
        etcPve().resolve("replication.cfg"),
        "local: %1$s-0\n\ttarget node2\n\t%2$s\n\nlocal: %1$s-1\n\ttarget node3\n"
            .formatted(CT, optionsOfNode2));
    return new FinalSync(
        RealJobs.of(dir, NODE1, guests(NODE1)),
        guests(NODE1).replication(),
        stallLimit,
        Duration.ofMillis(5));
  }

  private void use(String text) throws Exception {
    try (var held = wiring(NODE1).run.locker.lock(CT)) {
      write(NODE1, text);
    }
  }

  private List<String> lossesOfAFailoverTo(NodeName node) throws Exception {
    List<String> losses = new ArrayList<>();
    guests(node).replication().onDataLoss(losses::add);
    failOver(NODE1, node);
    return losses;
  }

  @Test
  void aFinalSyncMakesEveryReplicaCurrentWithoutItsRateLimit() throws Exception {
    use("last");
    finalSync("rate 0.00001", Duration.ofMinutes(1)).run(CT, this);
    assertThat(
            guests(NODE1)
                .replication()
                .catalogs()
                .lookup()
                .of(CT, NODE1)
                .orElseThrow()
                .replicas()
                .values())
        .hasSize(2)
        .allMatch(ReplicaState::current);
    assertThat(lossesOfAFailoverTo(NODE2)).isEmpty();
    assertHas(NODE2, content, "last");
    awaitApplied(NODE3);
  }

  @Test
  void aDisabledJobGetsNoFinalSyncAndItsLossIsAnnounced() throws Exception {
    use("last");
    finalSync("disable 1", Duration.ofMinutes(1)).run(CT, this);
    assertThat(log).anyMatch(line -> line.matches("WARN: .*disabled.*loses the writes since 2.*"));
    assertThat(lossesOfAFailoverTo(NODE2))
        .singleElement()
        .asString()
        .contains("from its replica of 2", "on node node1 are lost");
    awaitApplied(NODE3);
  }

  private void awaitApplied(NodeName node) {
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> guests(node).replication().holding(CT).replica().whole().isPresent());
  }

  @Test
  void aFinalSyncThatStallsIsGivenUp() throws Exception {
    use("last");
    hook = step -> new CountDownLatch(1).await();
    FinalSync sync = finalSync("rate 1", Duration.ofMillis(50));
    assertThatThrownBy(() -> sync.run(CT, this))
        .hasMessageContainingAll("-0: no progress", "node2 loses the writes", "-1: no progress");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() ->
            Thread.getAllStackTraces().keySet().stream()
                .noneMatch(thread -> thread.getName().startsWith("replication-" + CT)));
  }

  private void survey() throws Exception {
    awaitApplied(NODE2);
    for (NodeName node : List.of(NODE1, NODE2)) {
      guests(node).replication().survey().run(Instant.ofEpochSecond(7));
    }
  }

  private void addUnused(String volume) throws IOException {
    wiring(NODE1).store.write(CT, containers(NODE1).config(CT).with("unused0", "other:" + volume));
  }

  @ParameterizedTest
  @CsvSource({"900320/vm-900320-disk-2.raw, ''", "900320/subvol-900320-disk-2.subvol, file"})
  void anAbsentUnusedVolumeKeepsItsReplicaWhileTheOthersAreSynced(String volume, String file)
      throws Exception {
    Path original = path(NODE1, "other", volume).resolve(file);
    Path replica = path(NODE2, "other", volume).resolve(file);
    Files.createDirectories(original.getParent());
    byte[] synced = content;
    Files.write(original, synced);
    addUnused(volume);
    sync(NODE1, NODE2);
    survey();

    Path away = Files.move(storage(NODE1, "other"), dir.resolve("away"));
    for (String text : List.of("second", "third")) {
      survey();
      write(NODE1, text);
      sync(NODE1, NODE2);
      assertHas(NODE2, content, text);
    }
    assertThat(replica).hasBinaryContent(synced);
    assertThat(canStartOn(NODE2, NODE1)).isTrue();
    assertThat(log).anyMatch(line -> line.startsWith("WARN: skipping an unused disk"));

    Files.move(away, storage(NODE1, "other"));
    Files.write(original, content);
    sync(NODE1, NODE2);
    awaitApplied(NODE2);
    assertThat(files(NODE2, "other")).containsExactly(volume);
    assertThat(replica).hasBinaryContent(content);
  }

  @Test
  void anAbsentUnusedVolumeWithoutAReplicaIsSkipped() throws Exception {
    survey();
    addUnused("900320/vm-900320-disk-2.raw");
    Path config = etcPve().resolve("node1.cfg");
    Files.writeString(
        config,
        Files.readString(config).replace("dir: other\n", "dir: other\n\tis_mountpoint 1\n"));
    write(NODE1, "second");
    sync(NODE1, NODE2);
    assertHas(NODE2, content, "second");
  }
}
