package org.quorate.migration.replication.loss;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.tree.replication.LocalData.State.MISSING;
import static org.quorate.tree.replication.LocalData.State.PRESENT;
import static org.quorate.tree.replication.LocalData.State.REPLACED;
import static org.quorate.tree.replication.LocalData.State.UNAVAILABLE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.node.StorageContents;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Patience;
import org.quorate.tree.replication.LocalData;
import org.quorate.vm.files.VmConfigStore;

/** A guest on node1 has a replica on node2; each node surveys its own storage. */
class LocalDataSurveyTest {
  private static final NodeName NODE1 = new NodeName("node1");
  private static final NodeName NODE2 = new NodeName("node2");
  private static final VmId VM = new VmId(100);
  private static final String VOLUME = "tank:100/vm-100-disk-0.raw";
  private static final String FILE = "tank/images/100/vm-100-disk-0.raw";
  private static final String FIRST = "1".repeat(16);
  private static final String SECOND = "2".repeat(16);
  private static final String RECORD =
      "whole " + FIRST + " 7\ndisk " + VOLUME + " RAW 512 NOTHING\n";

  @TempDir private Path dir;
  private Host owner;
  private Host target;

  /** A slow storage takes a permit before each answer. */
  private final Semaphore answers = new Semaphore(0);

  private final class Host {
    private final Path root;
    private final GuestSettings settings;
    private final ReplicatedGuests store;
    private final Storages storages;
    private final GuestLocks locks;
    private LocalDataSurvey survey;

    Host(NodeName name) throws IOException {
      root = dir.resolve(name.value());
      settings = GuestSettings.of(name, dir.resolve("pve"), root);
      Files.createDirectories(settings.nodes().resolve(name.value()));
      store = new ReplicatedGuests(new VmConfigStore(settings.nodes(), name));
      write(root.resolve(FILE), "data");
      write(
          root.resolve("storage.cfg"),
          "dir: local\n\tpath %s/local\n\tdisable 1\n\ndir: tank\n\tpath %s/tank\n\tcontent images\n"
              .formatted(root, root));
      storages = new Storages(root.resolve("storage.cfg"), name);
      locks = new GuestLocks(settings.locks());
      survey = new LocalDataSurvey(settings, store, storages, locks);
    }

    void slowDown() {
      StorageReadings.Reader slow =
          (id, volumes) -> {
            answers.acquireUninterruptibly();
            return StorageContents.read(storages, id, volumes);
          };
      survey =
          new LocalDataSurvey(
              settings, store, storages, locks, new StorageReadings(slow, Duration.ZERO));
    }

    LocalData survey() throws Exception {
      if (!survey.skipRound()) {
        survey.run(Instant.EPOCH);
      }
      return store.catalogs().localData();
    }

    Path remove(String path) throws IOException {
      return Files.move(root.resolve(path), root.resolve("away"));
    }
  }

  private static void write(Path file, String text) throws IOException {
    Files.createDirectories(file.getParent());
    Files.writeString(file, text);
  }

  private void configure(String text) throws IOException {
    write(dir.resolve("pve/nodes/node1/qemu-server/100.conf"), text + "\n");
  }

  private void list(String point) throws IOException {
    var unused =
        owner
            .store
            .catalogs()
            .change(
                VM,
                catalog ->
                    catalog
                        .identifying(Set.of(VOLUME), ReplicaCatalogs::random)
                        .sending(NODE2, 0, point, 7, Map.of(VOLUME, 512L))
                        .reported(NODE2, Optional.of(point), Set.of(VOLUME)));
  }

  private void hold(String record) throws IOException {
    write(target.settings.replicas().resolve("100"), record);
  }

  private List<LocalData.State> gaps() throws Exception {
    return target.survey().gaps().stream().map(LocalData.Gap::state).toList();
  }

  private List<LocalData.State> disks() throws Exception {
    return owner.survey().disks().stream().map(LocalData.Disk::state).toList();
  }

  private LostDisks lostDisks(NodeName... removed) {
    return new LostDisks(owner.settings, owner.store, owner.storages, Set.of(removed)::contains);
  }

  private boolean hasDiverged() throws IOException {
    return owner.store.catalogs().read(VM).orElseThrow().replica(NODE2).orElseThrow().diverged();
  }

  @BeforeEach
  void replicated() throws Exception {
    owner = new Host(NODE1);
    target = new Host(NODE2);
    configure("scsi0: " + VOLUME);
    list(FIRST);
    hold(RECORD);
    assertThat(disks()).containsExactly(PRESENT);
    assertThat(gaps()).isEmpty();
  }

  @AfterEach
  void releaseQueries() {
    answers.release(1000);
  }

  @ParameterizedTest
  @CsvSource({
    "tank,UNAVAILABLE",
    FILE + ",MISSING",
    "quorate/replicas/100,MISSING",
    "tank/images/.quorate-identity,REPLACED"
  })
  void aGapLastsAsLongAsItsCause(String lost, LocalData.State state) throws Exception {
    Path away = target.remove(lost);
    await()
        .atMost(Patience.LIMIT)
        .until(() -> !gaps().isEmpty()); // without a record, in a full round
    assertThat(target.survey().gaps()).containsExactly(new LocalData.Gap(VM, VOLUME, FIRST, state));
    Files.move(away, target.root.resolve(lost), StandardCopyOption.REPLACE_EXISTING);
    assertThat(gaps()).isEmpty();
  }

  @Test
  void theDisksOfAGuestThatAnotherClusterTookOverAreNotLost() throws Exception {
    configure("lock: replica\nscsi0: " + VOLUME);
    owner.remove(FILE);
    assertThat(disks()).isEmpty();

    configure("scsi0: " + VOLUME);
    assertThat(disks()).containsExactly(LocalData.State.MISSING);
  }

  @Test
  void aListedPointCountsOnlyIfItIsHeldOrBeingMerged() throws Exception {
    list(SECOND);
    assertThat(gaps()).containsExactly(MISSING);
    hold(RECORD + "arriving " + SECOND + " 7 WRITING\n");
    assertThat(gaps()).containsExactly(MISSING);
    hold(RECORD + "arriving " + SECOND + " 7 COMPLETE\n");
    assertThat(gaps()).isEmpty();
    var unused = target.remove("tank");
    assertThat(gaps()).containsExactly(UNAVAILABLE);
  }

  @Test
  void aLossIsNotPublishedWhileAnOperationHoldsTheGuest() throws Exception {
    var unused = target.remove(FILE);
    try (GuestLocks.Held held = target.locks.take(VM, Duration.ZERO)) {
      assertThat(gaps()).isEmpty();
    }
    assertThat(gaps()).containsExactly(MISSING);
  }

  @ParameterizedTest
  @ValueSource(strings = {"migrate", "rollback"})
  void aDiskMayBeBetweenTwoNamesUnderALock(String lock) throws Exception {
    configure("scsi0: " + VOLUME + "\nlock: " + lock);
    var unused = owner.remove(FILE);
    assertThat(disks()).containsExactly(PRESENT);
    configure("scsi0: " + VOLUME);
    assertThat(disks()).containsExactly(MISSING);
    write(owner.root.resolve(FILE), "other data");
    assertThat(disks()).containsExactly(REPLACED);
  }

  @Test
  void onlyDrivesAreMissedWithoutAReplica() throws Exception {
    configure(
"""
scsi0: tank:100/vm-100-disk-0.raw
scsi1: tank:100/vm-100-disk-1.raw
scsi2: /dev/absent
unused0: tank:100/vm-100-disk-2.raw
vmstate: tank:100/vm-100-state-suspend.raw\
""");
    assertThat(owner.survey().disks())
        .extracting(disk -> disk.problem().text())
        .containsExactly(
            "'" + VOLUME + "' is present", "'tank:100/vm-100-disk-1.raw' does not exist");
  }

  @Test
  void aDiskThatLeftTheConfigurationIsLostOnlyUntilItsStorageReturns() throws Exception {
    Path away = owner.remove("tank");
    assertThat(disks()).containsExactly(UNAVAILABLE);
    configure("memory: 64");
    assertThat(disks()).containsExactly(UNAVAILABLE);
    Files.move(away, owner.root.resolve("tank"));
    assertThat(disks()).isEmpty();
  }

  @Test
  void aSilentStorageKeepsItsVolumesForSomeRounds() throws Exception {
    owner.slowDown();
    target.slowDown();
    for (int round = 0; round < StorageReadings.SILENT_ROUNDS_MAX; round++) {
      assertThat(gaps()).isEmpty();
      assertThat(disks()).containsExactly(PRESENT);
    }
    assertThat(gaps()).containsExactly(UNAVAILABLE);
    assertThat(disks()).containsExactly(UNAVAILABLE);
  }

  @Test
  void aGapEndsWithALateAnswerButNotWithSilence() throws Exception {
    Path away = target.remove(FILE);
    assertThat(gaps()).containsExactly(MISSING);
    target.slowDown();
    assertThat(gaps()).containsExactly(MISSING);
    Files.move(away, target.root.resolve(FILE));
    answers.release();
    await().atMost(Patience.LIMIT).until(() -> gaps().isEmpty());
  }

  @Test
  void storagesAreReadAtTheSameTime() throws Exception {
    Phaser both = new Phaser(2);
    StorageReadings.Reader meeting =
        (_, volumes) -> {
          both.arriveAndAwaitAdvance();
          return new StorageContents(Optional.empty(), dir, volumes);
        };
    List<String> volumes = List.of(VOLUME, "other:vm-100-disk-0");
    assertThat(volumes).allMatch(new StorageReadings(meeting, Patience.LIMIT).read(volumes)::has);
  }

  @ParameterizedTest
  @ValueSource(strings = {"tank", "tank/images"})
  void anUnusedDiskOnAnAbsentStorageIsGivenUpOnlyOnRequest(String absent) throws Exception {
    configure("unused0: " + VOLUME);
    var unused = owner.remove(absent);
    assertThat(disks()).doesNotContain(PRESENT);
    assertThat(lostDisks().beforeSync(VM, false)).hasSize(1);
    assertThatThrownBy(() -> lostDisks().beforeSync(VM, true))
        .hasMessageContaining("bring its storage back")
        .hasMessageNotContaining("recover");
    assertThatThrownBy(() -> lostDisks().beforeRemoval(VM, NODE2)).hasMessageContaining("--keep");
    assertThat(lostDisks().of(VM).needed()).as("a reason for a recovery").isEmpty();
    assertThat(hasDiverged()).isFalse();

    configure("memory: 64");
    lostDisks().beforeSync(VM, false);
    assertThat(hasDiverged()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anUnusedDiskThatWasDeletedOrDisabledStopsNoSync(boolean deleted) throws Exception {
    configure("unused0: " + VOLUME);
    if (deleted) {
      Files.delete(owner.root.resolve(FILE));
    } else {
      Files.writeString(
          owner.root.resolve("storage.cfg"), "\tdisable 1\n", StandardOpenOption.APPEND);
    }
    lostDisks().beforeSync(VM, false);
    assertThat(hasDiverged()).isTrue();
  }

  @Test
  void aReplicaOnARemovedNodeIsNoRemedy() throws Exception {
    var unused = owner.remove(FILE);
    assertThatThrownBy(() -> lostDisks().beforeSync(VM, false))
        .hasMessageContaining("pvesr recover 100");
    assertThatThrownBy(() -> lostDisks(NODE2).beforeSync(VM, false))
        .hasMessageContaining("from a backup")
        .hasMessageNotContaining("pvesr recover");
  }

  @Test
  void aGuestWithoutLocalDisksIsReadAgainWhenItOrTheSharedStoragesChange() throws Exception {
    Path config = dir.resolve("pve/nodes/node1/qemu-server/101.conf");
    String version = "{\"starttime\": 1, \"vmlist\": %d}";
    write(dir.resolve("pve/.version"), version.formatted(1));
    write(config, "memory: 16\n");
    assertThat(disksAfterFullRound()).containsExactly(PRESENT);
    write(config, "scsi0: tank:101/vm-101-disk-0.raw\n");
    assertThat(disksAfterFullRound()).as("the same version").containsExactly(PRESENT);
    write(dir.resolve("pve/.version"), version.formatted(2));
    assertThat(disksAfterFullRound()).contains(LocalData.State.MISSING);

    write(dir.resolve("pve/storage.cfg"), "dir: tank\n\tpath /tank\n\tshared 1\n");
    assertThat(disksAfterFullRound()).doesNotContain(LocalData.State.MISSING);
    Files.delete(dir.resolve("pve/storage.cfg"));
    assertThat(disksAfterFullRound()).contains(LocalData.State.MISSING);
  }

  private List<LocalData.State> disksAfterFullRound() throws Exception {
    for (int round = 1; round < LocalDataSurvey.FULL_EVERY; round++) {
      var unused = disks();
    }
    return disks();
  }
}
