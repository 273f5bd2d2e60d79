package org.quorate.offsite.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.quorate.offsite.store.ReceivingNode.BLOCK;
import static org.quorate.offsite.store.ReceivingNode.GUEST;
import static org.quorate.offsite.store.ReceivingNode.ID;
import static org.quorate.offsite.store.ReceivingNode.SOURCE;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.NodeParts;
import org.quorate.linux.process.Program;
import org.quorate.migration.WiredMigration;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.FileTree;
import org.quorate.offsite.store.ReceivingNode.SourceDisk;
import org.quorate.offsite.store.history.Segment;
import org.quorate.storage.Storage;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeName;
import org.quorate.storage.node.Storages;
import org.quorate.testing.Patience;
import org.quorate.testing.Suite;
import org.quorate.tree.Quorum;
import org.quorate.tree.remote.ArrivalCheck;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteReplicas;
import org.quorate.tree.remote.ReplicaIndex;
import org.quorate.tree.remote.ReplicaOptions;
import org.quorate.vm.StoppedGuests;
import org.quorate.vm.TestedQemu;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.recovery.NextDaemon;

/** What a cluster keeps for another one's guest, on a directory storage. */
class RemoteReplicaStoreTest {
  private final SourceDisk disk = new SourceDisk("a", 8);
  private final List<String> log = new ArrayList<>();
  private final Progress progress =
      new Progress() {
        @Override
        public void line(String text) {
          log.add(text);
        }

        @Override
        public void warn(String text) {
          log.add(text);
        }
      };
  private ReceivingNode node;

  @BeforeEach
  void start(@TempDir Path dir) throws IOException {
    node = new ReceivingNode(dir);
    node.disks.put("scsi0", disk);
    IntStream.range(0, 6).forEach(block -> disk.fill(block, 1 + block));
  }

  private String syncChange(int block, int value) throws Exception {
    disk.fill(block, value);
    node.now = node.now.plusSeconds(60);
    return node.sync();
  }

  private void assertHas(VmId guest, String point) throws IOException {
    assertThat(node.file(guest, "scsi0")).hasBinaryContent(node.sent.get(point).get("scsi0"));
  }

  private Map<String, String> config(VmId guest) throws IOException {
    return node.wiring.runtime.store.require(guest).values();
  }

  /** The daemon dies at each step of a sync that enlarges the disk. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPointKeepsItsSizeAfterAnInterruptedGrowth(boolean newest, @TempDir Path dir)
      throws Exception {
    boolean crashed = true;
    for (int step = 1; crashed; step++) {
      node = new ReceivingNode(Files.createDirectory(dir.resolve("step" + step)));
      node.disks.put("scsi0", disk);
      String small = node.sync();
      SourceDisk large = new SourceDisk("a", 10);
      large.dirty().set(0, 10);
      large.fill(9, 42);
      node.disks.put("scsi0", large);
      node.now = node.now.plusSeconds(60);
      node.stepsToCrash = step;
      crashed = catchThrowable(node::sync) instanceof ReceivingNode.Crash;
      node.restart();
      String point = newest ? node.listed().getFirst() : small;

      var guest = node.activate(point, progress);

      assertHas(ID, point);
    }
  }

  @Test
  void aMissedWriteMakesTheEarlierPointsSuspectWhenTheNextSyncBegins() throws Exception {
    var first = node.sync();
    node.missedWrite = 7L;
    disk.fill(1, 42);
    disk.fill(2, 42);
    var broken = catchThrowable(() -> node.sync(node.nextPoint(Duration.ZERO), 1, true));
    assertThat(node.store.indexes().require(ID).suspicion()).isPresent();

    var second = syncChange(1, 43);
    node.restart();
    var third = syncChange(1, 44);

    assertThat(node.store.indexes().require(ID).replica().points())
        .extracting(RemoteReplicas.Point::suspect)
        .containsExactly(false, false, true);
  }

  @Test
  void theNewestPointIsActivatedWithoutWritingData() throws Exception {
    node.config +=
        "ide0: store:100/vm-100-cloudinit.qcow2,media=cdrom\nide2: store:iso/a.iso,media=cdrom\n";
    node.config += "scsi5: store:100/vm-100-disk-9.raw,replicate=0\n";
    var first = node.sync();
    String newest = syncChange(1, 42);
    assertThatThrownBy(() -> node.store.activate(ID, newest, NameMapping.SAME, "first", progress))
        .hasMessageContaining("does not own");
    assertThatThrownBy(() -> node.store.requireUsable(ID, newest, NameMapping.parse("lan")))
        .hasMessageContaining("no bridge 'lan'");

    node.role = GuestOwnership.Role.OWNER;
    var guest = node.store.activate(ID, newest, NameMapping.parse("vmbr9"), "first", progress);

    assertHas(ID, newest);
    assertThat(log).noneMatch(line -> line.contains("writing"));
    assertThat(config(ID))
        .containsEntry("scsi0", "store:100/vm-100-disk-0.raw,size=1M")
        .containsEntry("net0", "virtio=BC:24:11:00:00:01,bridge=vmbr9,tag=7")
        .containsEntry("ide2", "store:iso/a.iso,media=cdrom")
        .doesNotContainKeys("lock", "scsi5");
    assertThat(node.volumes())
        .containsExactlyInAnyOrder("vm-100-disk-0.raw", "vm-100-cloudinit.qcow2");
    assertThat(node.dir.resolve("pve/firewall/100.fw")).hasContent("[OPTIONS]");
    assertThat(node.listed()).hasSize(2);
  }

  @Test
  void anOlderPointRewritesOnlyWhatDiffersAndAnotherCanFollow() throws Exception {
    String older = node.sync();
    String newer = syncChange(1, 42);

    var guest = node.activate(older, progress);
    assertThat(log).contains("scsi0: writing 1 blocks that differ");
    assertHas(ID, older);

    guest = node.activate(newer, progress);
    assertHas(ID, newer);
    assertThat(config(ID)).containsEntry("unused0", "store:100/vm-100-disk-0.raw");
  }

  @Test
  void anInterruptedSyncResumesAndAReplacedDiskStartsFromTheOldOne() throws Exception {
    assertThat(node.sync(node.nextPoint(Duration.ZERO), 5, false)).isEmpty();
    node.restart();
    assertThat(node.store.intake().inventory(SOURCE, GUEST).interrupted()).isPresent();
    assertThat(node.listed()).isEmpty();
    String point = node.sync();
    assertThat(node.blocksSent).isEqualTo(1);
    assertThat(node.store.intake().inventory(SOURCE, GUEST).point()).contains(point);

    disk.fill(2, 9);
    node.disks.put("scsi0", new SourceDisk("b".repeat(16), disk.content(), new BitSet()));
    point = node.sync();
    assertThat(node.blocksSent).isEqualTo(1);
  }

  @Test
  void aFloodOfPointsWithFalseAgesAndWithoutDisksRemovesNoOlderPoint() throws Exception {
    node.options.put(ReplicaOptions.MAX_POINTS, "8");
    String yesterday = node.sync();
    node.now = node.now.plus(Duration.ofDays(1));
    String lastHour = syncChange(1, 42);
    node.now = node.now.plus(Duration.ofHours(1));
    String recent = syncChange(2, 43);

    node.disks.clear();
    assertThatThrownBy(
            () -> {
              for (int days = 0; days < 100; days++) {
                var flood = node.sync(node.nextPoint(Duration.ofDays(days)), 0, false);
              }
            })
        .hasMessageContaining("maximum of 8 recovery points");
    assertThat(node.index().problem().kind()).isEqualTo(ReplicaIndex.Kind.FULL);
    assertThat(node.listed()).contains(yesterday, lastHour, recent);

    node.now = node.now.plus(Duration.ofMinutes(16));
    var accepted = node.sync();
    assertThat(node.index().problem()).isNull();
    var guest = node.activate(yesterday, progress);
    assertHas(ID, yesterday);
  }

  @Test
  void removedPointsFreeTheirSpace() throws Exception {
    node.options.put(ReplicaOptions.KEEP, "keep-last=2");
    for (int value = 1; value < 20; value++) {
      var point = syncChange(value % 6, 50 + value);
    }
    assertThat(node.listed()).hasSize(2);
    assertThat(node.history().manifest().bytes()).isLessThan(7L * BLOCK * 4 / 3);
  }

  @Test
  void limitsOfSizeAndFreeSpaceRefuseTheSync() throws Exception {
    node.options.put(ReplicaOptions.MAX_SIZE, "1M");
    String point = node.sync();
    IntStream.range(0, 6).forEach(block -> disk.fill(block, 99));
    assertThatThrownBy(node::sync).hasMessageContaining("replica-max-size");
    assertThat(node.listed()).containsExactly(point);
    node.store.prune(ID, progress);
    assertThat(node.history().manifest().bytes()).isLessThan(7L * BLOCK);

    ReplicaPolicy defaults = ReplicaPolicy.of((_, _) -> Optional.empty(), SOURCE);
    assertThat(defaults.hasRoom(new Storage.Space(1000, 940, 60), 10)).isTrue();
    assertThat(defaults.hasRoom(new Storage.Space(1000, 940, 60), 11)).isFalse();
  }

  @Test
  void invalidPointsAndBlocksAreRefused() throws Exception {
    ReplicaIntake intake = node.store.intake();
    ReplicaIntake.NewPoint good = node.nextPoint(Duration.ZERO);
    for (ReplicaIntake.Disk bad :
        List.of(
            new ReplicaIntake.Disk("scsi1", disk.identity(), BLOCK),
            new ReplicaIntake.Disk("scsi0", "../x", BLOCK),
            new ReplicaIntake.Disk("scsi0", disk.identity(), Long.MAX_VALUE))) {
      var point =
          new ReplicaIntake.NewPoint(good.id(), good.age(), false, ID, good.guest(), List.of(bad));
      assertThatThrownBy(() -> intake.begin(SOURCE, GUEST, point, progress))
          .isInstanceOf(InvalidInput.class);
    }
    assertThatThrownBy(() -> intake.begin(new RemoteName("third"), GUEST, good, progress))
        .hasMessageContaining("not its owner");

    var earlier = intake.begin(SOURCE, GUEST, good, progress);
    var later = intake.begin(SOURCE, GUEST, good, progress);
    assertThatThrownBy(earlier::complete).hasMessageContaining("was ended");
    assertThatThrownBy(() -> later.disk("scsi0").zero(7, 2))
        .hasMessageContaining("outside the disk");
    assertThatThrownBy(later::complete).hasMessageContaining("was ended");
    var point = node.sync(good, 100, false);
    assertThatThrownBy(() -> node.sync(good, 100, false)).isInstanceOf(InvalidInput.class);
  }

  @Test
  void damageIsRefusedAndReportedAndTheNextSyncStartsAfresh() throws Exception {
    String older = node.sync();
    String newer = syncChange(0, 42);
    Segment first = node.history().manifest().logs().getFirst().segments().getFirst();
    try (var file =
        new RandomAccessFile(
            node.historyDirectory().resolve(first.name() + ".log").toFile(), "rw")) {
      file.write(77);
    }

    assertThatThrownBy(() -> node.store.verify(ID, progress)).hasMessageContaining("damaged");
    assertThat(node.index().problem().kind()).isEqualTo(ReplicaIndex.Kind.DAMAGED);
    assertThatThrownBy(() -> node.store.copy(ID, older, NameMapping.SAME, "test", progress))
        .hasMessageContaining("damaged");
    assertThatThrownBy(() -> node.activate(older, progress)).hasMessageContaining("damaged");
    assertThat(node.wiring.runtime.store.everywhere()).isEmpty();
    node.store.requireUsable(ID, newer, NameMapping.SAME);

    node.role = GuestOwnership.Role.STANDBY;
    String fresh = node.sync();
    assertThat(node.blocksSent).isEqualTo(6);
    node.store.removePoint(ID, older, progress);
    node.store.removePoint(ID, newer, progress);
    assertThat(node.index().problem()).isNull();
    var guest = node.activate(fresh, progress);
    assertHas(ID, fresh);
  }

  @Test
  void aLostVolumeIsRebuiltAndALostHistoryIsReported() throws Exception {
    var point = node.sync();
    Files.delete(node.dir.resolve("store/images/100").resolve(node.volumes().getFirst()));
    node.store.survey();
    assertThat(node.dir.resolve("store/images/100").resolve(node.volumes().getFirst()))
        .hasBinaryContent(disk.content());

    FileTree.remove(node.historyDirectory());
    node.store.survey();
    assertThat(node.index().problem().kind()).isEqualTo(ReplicaIndex.Kind.LOST);
    assertThatThrownBy(node::sync).hasMessageContaining("missing or damaged");
    node.store.remove(ID, progress);
    assertThat(node.volumes()).isEmpty();
    assertThat(node.store.indexes().all()).isEmpty();
    assertThat(node.claims()).isEmpty();
  }

  @Test
  void aHistoryLosesNoFileThatItCannotAccountFor() throws Exception {
    String point = node.sync();
    Path history = node.historyDirectory();
    Path notes = Files.writeString(history.resolve("repair.log"), "an administrator's");
    node.store.survey();
    ReplicaIndex index = node.index();
    Path manifest = Files.move(history.resolve("manifest"), history.resolve("manifest.saved"));
    // As after the restore of an older /etc/pve.
    node.store
        .indexes()
        .write(
            ReplicaIndex.parse(index.text().replaceFirst("\"points\":\\[.*?]", "\"points\":[]"))
                .orElseThrow());
    assertThat(node.index().points()).isEmpty();
    node.store.survey();
    Files.move(manifest, history.resolve("manifest"), StandardCopyOption.REPLACE_EXISTING);
    node.store.survey();
    assertThat(node.index().problem()).isNull();
    assertThat(node.listed()).containsExactly(point);
    assertThat(notes).exists();
  }

  @Test
  void aCopyIsIsolatedAndLeavesTheReplicaAsItIs() throws Exception {
    node.config += "hookscript: store:snippets/x\nprotection: 1\nusb0: host=1-2\n";
    String older = node.sync();
    String newer = syncChange(1, 42);
    assertThat(node.store.bridges(ID, older)).containsExactly("vmbr0");

    VmId copy = node.store.copy(ID, older, NameMapping.parse("isolated"), "drill", progress);

    assertThat(copy).isEqualTo(new VmId(999_999));
    assertHas(copy, older);
    assertThat(config(copy))
        .containsOnlyKeys("name", "net0", "scsi0", "tags")
        .containsEntry("tags", "drill")
        .containsEntry("net0", "virtio=BC:24:11:00:00:01,bridge=isolated,tag=7");
    var guest = node.activate(newer, progress);
    assertHas(ID, newer);
  }

  @Test
  @Tag(Suite.GUESTS)
  void anUpdateOfTheVolumesStopsAtTheReserveWhichAFailoverMayUse() throws Exception {
    String store = node.dir.resolve("store").toString();
    List<String> mount = List.of("mount", "-t", "tmpfs", "-o", "size=150m", "small", store);
    assertThat(Program.run(mount, Patience.LIMIT).errors()).isEmpty();
    try {
      node.options.put(ReplicaOptions.HISTORY_STORAGE, "other");
      SourceDisk large = new SourceDisk("b", 400);
      node.disks.put("scsi0", large);
      var empty = node.sync();
      Files.write(Path.of(store, "guest"), new byte[60 << 20]);
      IntStream.range(0, 400).forEach(block -> large.fill(block, 1));
      node.beforeUpkeep = () -> node.options.put(ReplicaOptions.RESERVE, "50");
      String full = node.sync();

      assertThat(node.history().manifest().logs().getFirst().head())
          .satisfies(head -> assertThat(head.from()).isLessThan(head.to()));
      assertThat(node.index().toString()).contains("storage 'store'", "has no room");
      var guest = node.activate(full, progress);
      assertHas(ID, full);
    } finally {
      Program.run(List.of("umount", store), Patience.LIMIT);
    }
  }

  @Test
  void theIdAndTheVolumesAreReserved() throws Exception {
    var point = node.sync();
    Storages storages = node.wiring.runtime.storages;
    VolumeId head = storages.list(new StorageId("store")).getFirst().id();

    assertThatThrownBy(() -> node.guests.create(ID, Map.of())).hasMessageContaining("is reserved");
    assertThatThrownBy(() -> node.guests.create(new VmId(200), Map.of("scsi0", head.toString())))
        .hasMessageContaining("belongs to the replica");
    assertThatThrownBy(() -> storages.requireFreeable(head))
        .hasMessageContaining("belongs to the replica");
    assertThatThrownBy(() -> storages.mountSource(head, Optional.empty()))
        .hasMessageContaining("belongs to the replica");
    assertThatThrownBy(() -> VolumeName.of(ID, "vm-100-remote-replica-1"))
        .isInstanceOf(InvalidInput.class);
    assertThat(storages.of(ID)).isEmpty();
    assertThatThrownBy(
            () -> node.store.intake().requireFreeId(new GuestIdentity("f".repeat(16)), ID))
        .hasMessageContaining("--id-map");
  }

  /** It has the source's content, in qcow2 on another storage, and a snapshot. */
  private void leaveOldGuest() throws Exception {
    Path raw = Files.write(node.dir.resolve("old.raw"), disk.content());
    Path old =
        Files.createDirectories(node.dir.resolve("other/images/100"))
            .resolve("vm-100-disk-3.qcow2");
    qemuImg("convert", "-O", "qcow2", raw.toString(), old.toString());
    String options =
        "net0: virtio=BC:24:11:00:00:01,bridge=vmbr5\nscsi0: other:100/vm-100-disk-3.qcow2,size=1M\n";
    Files.createDirectories(node.guests.file(ID).getParent());
    Files.writeString(
        node.guests.file(ID),
        "lock: switchover\n" + options + "parent: before\n\n[before]\n" + options);
    node.generation = 2;
  }

  private void setLock(String line) throws IOException {
    Path config = node.guests.file(ID);
    Files.writeString(config, line + Files.readString(config).replaceFirst("lock: .*\n", ""));
  }

  private static void qemuImg(String... arguments) throws Exception {
    List<String> command = Stream.concat(Stream.of("qemu-img"), Stream.of(arguments)).toList();
    assertThat(Program.run(command, Duration.ofMinutes(1)).exitCode()).isZero();
  }

  private void assertSameImage(Path image, byte[] content) throws Exception {
    qemuImg(
        "compare", image.toString(), Files.write(node.dir.resolve("expected"), content).toString());
  }

  @Test
  void aReleasedGuestReturnsIntoItsOldDisks() throws Exception {
    leaveOldGuest();
    String point = syncChange(7, 42);
    assertThat(node.blocksSent).isEqualTo(1);
    assertThat(config(ID)).containsEntry("lock", "replica");

    var guest = node.activate(point, progress);

    assertThat(log).noneMatch(line -> line.contains("writing"));
    assertThat(config(ID))
        .containsEntry("scsi0", "other:100/vm-100-disk-3.qcow2,size=1M")
        .containsEntry("net0", "virtio=BC:24:11:00:00:01,bridge=vmbr5,tag=7")
        .containsEntry("name", "web")
        .doesNotContainKeys("lock", "unused0");
    assertThat(node.wiring.runtime.store.require(ID).snapshots()).containsExactly("before");
    assertSameImage(node.file(ID, "scsi0"), disk.content());
  }

  @Test
  void aSupersededGuestsDisksBecomeConflictCopies() throws Exception {
    leaveOldGuest();
    byte[] diverged = disk.content().clone();
    node.role = GuestOwnership.Role.SUPERSEDED;
    String point = syncChange(2, 42);
    assertThat(node.blocksSent).isEqualTo(1);
    assertThat(node.role).isEqualTo(GuestOwnership.Role.STANDBY);

    var guest = node.activate(point, progress);

    assertSameImage(node.file(ID, "scsi0"), disk.content());
    assertThat(config(ID).get("scsi0")).startsWith("other:").contains(".qcow2");
    assertThat(node.wiring.runtime.store.require(ID).snapshots()).isEmpty();
    try (Stream<Path> files = Files.list(node.dir.resolve("other/images/100"))) {
      assertSameImage(
          files.filter(file -> file.toString().contains("-conflict-")).findAny().orElseThrow(),
          diverged);
    }
  }

  @Test
  void noSyncTouchesTheOldDisksWhileAConflictIsOpen() throws Exception {
    leaveOldGuest();
    setLock("");
    String before = Files.readString(node.guests.file(ID));
    node.role = GuestOwnership.Role.SUPERSEDED;
    node.bothRan = true;

    assertThatThrownBy(node::sync).hasMessageContaining("quorate remote resolve");

    assertThat(node.guests.file(ID)).hasContent(before);
    assertSameImage(node.file(ID, "scsi0"), disk.content());
    node.bothRan = false;
    String point = node.sync();
    assertThat(node.listed()).containsExactly(point);
  }

  @Test
  void theConflictCopiesBecomeTheGuestAgainWhereverTheDaemonDies() throws Exception {
    leaveOldGuest();
    setLock("");
    byte[] own = disk.content().clone();
    node.role = GuestOwnership.Role.SUPERSEDED;
    var point = syncChange(2, 42);

    for (int step = 1; node.role != GuestOwnership.Role.OWNER; step++) {
      node.stepsToCrash = step;
      try {
        node.store.restoreConflictCopies(ID, () -> node.role = GuestOwnership.Role.OWNER, progress);
      } catch (ReceivingNode.Crash dead) {
        node.restart();
      }
    }
    node.restart();
    node.store.survey();

    assertThat(node.wiring.runtime.store.require(ID).snapshots()).containsExactly("before");
    assertThat(config(ID)).doesNotContainKey("lock");
    assertSameImage(node.file(ID, "scsi0"), own);
  }

  @Test
  void disksThatSyncsHaveWrittenAreNoCopyOfItsOwn() throws Exception {
    leaveOldGuest();
    var point = syncChange(2, 42);

    for (String lock : List.of("lock: replica\n", "")) {
      setLock(lock);
      assertThatThrownBy(() -> node.store.restoreConflictCopies(ID, () -> {}, progress))
          .hasMessageContaining("no copy of its own");
    }
  }

  @Test
  void whatTheSenderHasMovedFollowsItsMappings() throws Exception {
    leaveOldGuest();
    var first = node.sync();
    node.unchanged = false;

    var guest = node.activate(syncChange(2, 42), progress);

    assertThat(config(ID).get("net0")).contains("bridge=vmbr0,tag=7");
    assertThat(config(ID).get("scsi0")).startsWith("store:");
    assertSameImage(node.file(ID, "scsi0"), disk.content());
  }

  @Test
  void theIndexHasWhatAFailoverWouldMeetUntilThatIsMended() throws Exception {
    node.risks =
        new ArrivalCheck.Risks(Optional.of(Message.verbatim("no snippet")), Optional.empty());
    var point = node.sync();
    node.restart();
    assertThat(node.index().warnings()).extracting(Message::text).containsExactly("no snippet");

    node.risks = ArrivalCheck.Risks.NONE;
    node.store.survey();

    assertThat(node.index().warnings()).isEmpty();
  }

  @Test
  void theIndexListsWhatItsPointsNeedInThisCluster() throws Exception {
    String before = node.config;
    node.config = "cicustom: user=store:snippets/a.yml\nusb0: mapping=key\n" + before;
    var first = syncChange(0, 9);
    node.config = "usb0: mapping=key\n" + before;
    var second = syncChange(0, 10);
    node.restart();
    node.store.survey();

    assertThat(node.index().needs())
        .extracting(need -> need.kind() + " " + need.name() + " " + need.current())
        .contains(
            "STORAGE store true", "USB_MAPPING key true", "SNIPPET store:snippets/a.yml false")
        .anyMatch(need -> need.matches("BRIDGE vmbr. true"));
  }

  /** Continues on node2, with node1 offline. */
  private NodeName loseTheNode(String... sharedStorages) throws IOException {
    NodeName second = new NodeName("node2");
    Path cfg = node.dir.resolve("pve/storage.cfg");
    for (String storage : sharedStorages) {
      Files.writeString(
          cfg,
          Files.readString(cfg).replace(storage + "\n\tpath", storage + "\n\tshared 1\n\tpath"));
    }
    node.online.clear();
    node.store =
        node.start(
            new WiredMigration(
                NodeParts.of(
                        TestedQemu.settings(
                            second, node.dir.resolve("pve"), node.dir.resolve("run2")),
                        new Storages(cfg, second))
                    .with(Quorum.of(() -> true)),
                ClusterPeers.ALONE));
    return second;
  }

  @Test
  void theOldConfigurationLeavesAFailedNodeWithItsReplica() throws Exception {
    leaveOldGuest();
    String point = syncChange(2, 42);
    NodeName second = loseTheNode("store", "other");

    var guest = node.activate(point, progress);

    VmConfig moved = node.wiring.runtime.store.read(second, ID).orElseThrow();
    assertThat(moved.values()).doesNotContainKey("lock");
    assertSameImage(
        node.wiring.runtime.storages.path(
            ReplicaConfig.parse(node.type, moved.text()).disks().get("scsi0")),
        disk.content());
  }

  @Test
  void anOldCopyThatMayRunLeavesItsNodeOnlyWithoutADiskThatBothWouldWrite() throws Exception {
    leaveOldGuest();
    setLock("");
    String alone = Files.readString(node.guests.file(ID));
    var scratch = leaveDisk("scsi1", 4, ",replicate=0");
    node.role = GuestOwnership.Role.SUPERSEDED;
    NodeName second = loseTheNode("store", "other");

    node.store.leaveOfflineNode(ReceivingNode.GUEST, false);
    assertThat(node.guests.file(ID)).exists();

    Files.writeString(node.guests.file(ID), alone);
    node.store.leaveOfflineNode(ReceivingNode.GUEST, false);
    assertThat(node.wiring.runtime.store.read(second, ID)).isPresent();
  }

  @Test
  void theOldConfigurationStaysLockedWhenTheDaemonRestarts() throws Exception {
    leaveOldGuest();
    var point = syncChange(7, 42);

    NextDaemon.recoverOnce(node.wiring.recovery(), (_, _) -> {});

    assertThatThrownBy(
            () -> ConfigLock.requireUnlocked(ID, node.wiring.runtime.store.require(ID), false))
        .hasMessageContaining("quorate recovery failback");
  }

  /** Gives the old configuration one more disk, whose content no other cluster has. */
  private Path leaveDisk(String key, int number, String options) throws IOException {
    String name = "100/vm-100-disk-" + number + ".raw";
    Path config = node.guests.file(ID);
    Files.writeString(config, key + ": other:" + name + options + "\n" + Files.readString(config));
    return Files.write(node.dir.resolve("other/images").resolve(name), disk.content());
  }

  @Test
  void disksThatWereNotReplicatedSurviveTheReturn() throws Exception {
    leaveOldGuest();
    Path displaced = leaveDisk("scsi1", 4, ",replicate=0");
    Path attached = leaveDisk("scsi2", 5, ",replicate=0");
    node.disks.put("scsi1", new SourceDisk("b", 8));

    String point = node.sync();
    var guest = node.activate(point, progress);

    assertThat(displaced).hasBinaryContent(disk.content());
    assertThat(attached).hasBinaryContent(disk.content());
    assertThat(node.file(ID, "scsi1")).hasBinaryContent(new byte[8 * BLOCK]);
    assertThat(config(ID))
        .containsEntry("unused0", "other:100/vm-100-disk-4.raw")
        .containsEntry("scsi2", "other:100/vm-100-disk-5.raw,replicate=0");
  }

  @Test
  void aDiskThatTheTakeoverMissedIsKeptWhenAnotherGetsItsOption() throws Exception {
    leaveOldGuest();
    var missed = leaveDisk("scsi1", 4, "");
    node.role = GuestOwnership.Role.SUPERSEDED;
    var first = node.sync();

    node.generation++; // as at a boot
    node.disks.put("scsi1", new SourceDisk("b", 8));
    var second = node.sync();

    try (Stream<Path> files = Files.list(missed.getParent())) {
      assertThat(files.filter(file -> file.toString().endsWith("-disk-4.raw")))
          .singleElement()
          .satisfies(kept -> assertThat(kept).hasBinaryContent(disk.content()));
    }
  }

  @Test
  void aDiskThatAnotherGuestUsesKeepsItsNameAfterATakeover() throws Exception {
    leaveOldGuest();
    Path shared = leaveDisk("scsi1", 4, "");
    Files.writeString(node.guests.file(new VmId(200)), "scsi0: other:100/vm-100-disk-4.raw\n");
    node.disks.put("scsi1", new SourceDisk("b", 8));
    node.role = GuestOwnership.Role.SUPERSEDED;

    var point = node.sync();

    assertThat(shared).hasBinaryContent(disk.content());
  }

  @Test
  void anInterruptedSyncIsNotResumedOnceTheOldDisksWereReadAgain() throws Exception {
    leaveOldGuest();
    InterruptedSyncs syncs = new InterruptedSyncs(node);
    assertThat(syncs.next()).isEmpty();
    assertThat(syncs.next()).hasSize(1);

    setLock("");

    assertThat(syncs.next()).isEmpty();
  }

  @Test
  void anInterruptedSyncIsNotResumedOnceItsDiskIsDamaged() throws Exception {
    var point = node.sync();
    InterruptedSyncs syncs = new InterruptedSyncs(node);
    assertThat(syncs.next()).hasSize(1);
    assertThat(syncs.next()).hasSize(2);

    Segment first = node.history().manifest().logs().getFirst().segments().getFirst();
    Files.delete(node.historyDirectory().resolve(first.name() + ".log"));
    node.store.survey();

    assertThat(syncs.next()).isEmpty();
  }

  @Test
  void aGuestThatStillRunsHereRefusesTheSync() throws Exception {
    leaveOldGuest();
    node.role = GuestOwnership.Role.SUPERSEDED;
    node.running = true;
    assertThatThrownBy(node::sync).hasMessageContaining("stop it there with 'qm stop 100'");
    assertThat(node.role).isEqualTo(GuestOwnership.Role.SUPERSEDED);
    assertThat(config(ID)).doesNotContainEntry("lock", "replica");
    assertSameImage(node.file(ID, "scsi0"), disk.content());
  }

  @Test
  void theHistoryOfAnActivatedGuestIsTheBaseOfItsReturn() throws Exception {
    String point = node.sync();
    var guest = node.activate(point, progress);
    disk.fill(3, 42);
    Files.write(node.file(ID, "scsi0"), disk.content());
    node.role = GuestOwnership.Role.STANDBY;
    node.generation = 3;
    setLock("lock: switchover\n");

    String returned = syncChange(4, 43);

    assertThat(node.listed()).containsExactly(returned, point);
    assertThat(node.index().points().getFirst().bytes()).isLessThan(4L * BLOCK);
    assertThat(node.volumes()).containsExactly("vm-100-disk-0.raw");
    assertHas(ID, returned);
  }

  @Test
  void aLaterTakeoverFromTheSamePointGetsThatPoint() throws Exception {
    String point = node.sync();
    var guest = node.activate(point, progress);
    disk.fill(3, 42);
    Path newer = Files.write(node.file(ID, "scsi0"), disk.content());

    guest = node.activate(point, progress);
    assertThat(node.file(ID, "scsi0")).as("the same takeover").isEqualTo(newer);

    node.generation += 3;
    guest = node.activate(point, progress);

    assertHas(ID, point);
    assertThat(newer).hasBinaryContent(disk.content());
    assertThat(config(ID)).containsEntry("unused0", "store:100/vm-100-disk-0.raw");
  }

  @Test
  void aTakeoverKeepsTheGuestThatWasActivatedForItFromAnyPoint() throws Exception {
    String older = node.sync();
    String newer = syncChange(1, 42);
    node.role = GuestOwnership.Role.OWNER;
    var guest = node.store.activate(ID, newer, NameMapping.SAME, "plan/first", progress);
    guest = node.store.activate(ID, older, NameMapping.SAME, "plan/second", progress);
    assertHas(ID, older);
    disk.fill(3, 42);
    Path used = Files.write(node.file(ID, "scsi0"), disk.content());

    for (String point : List.of(older, newer)) {
      guest = node.store.activate(ID, point, NameMapping.SAME, "plan", progress);

      assertThat(node.file(ID, "scsi0")).isEqualTo(used).hasBinaryContent(disk.content());
    }
  }

  @Test
  void aGuestThatAnOperationHasLockedIsNotReplaced() throws Exception {
    String older = node.sync();
    var guest = node.activate(syncChange(1, 42), progress);
    setLock("lock: backup\n");

    assertThatThrownBy(() -> node.activate(older, progress))
        .hasMessageContaining("locked (backup)");
  }

  @Test
  void theDisksOfAGuestThatWasUnlockedAfterItsReleaseAreNotOverwritten() throws Exception {
    leaveOldGuest();
    setLock("");
    Path attached = leaveDisk("scsi1", 4, "");
    node.disks.put("scsi1", new SourceDisk("b", 8));

    var point = node.sync();

    try (Stream<Path> files = Files.list(attached.getParent())) {
      assertThat(files.filter(file -> file.toString().endsWith("-disk-4.raw")))
          .singleElement()
          .satisfies(kept -> assertThat(kept).hasBinaryContent(disk.content()));
    }
  }

  @Test
  void releasedDisksStayUsableUntilAPointIsComplete() throws Exception {
    leaveOldGuest();
    byte[] released = disk.content().clone();
    disk.fill(6, 42);
    disk.fill(7, 42);

    assertThat(node.sync(node.nextPoint(Duration.ZERO), 1, false)).isEmpty();
    node.store.survey();

    assertThat(config(ID)).containsEntry("lock", "switchover");
    assertSameImage(node.file(ID, "scsi0"), released);
  }

  @Test
  void aDiskKeepsItsFormatAlsoAfterItWasConverted() throws Exception {
    var raw = node.sync();
    node.extension = ".qcow2";
    node.disks.put("tpmstate0", new SourceDisk("b", 1));
    var converted = node.sync();
    String point = syncChange(1, 0);

    VmId copy = node.store.copy(ID, point, NameMapping.SAME, "drill", progress);
    var guest = node.activate(point, progress);

    assertThat(node.volumes())
        .containsExactlyInAnyOrder(
            "vm-100-disk-0.qcow2",
            "vm-100-disk-1.raw",
            "vm-999999-disk-0.qcow2",
            "vm-999999-disk-1.raw");
    assertSameImage(node.file(ID, "scsi0"), disk.content());
    assertSameImage(node.file(copy, "scsi0"), disk.content());
  }

  @Test
  void syncsGoOnAndRemoveNoPointWhileTheirUseIsUnknown() throws Exception {
    node.options.put(ReplicaOptions.KEEP, "keep-last=1");
    String older = node.sync();
    node.useUnknown = true;
    String newer = syncChange(1, 42);
    assertThatThrownBy(() -> node.store.prune(ID, progress)).hasMessageContaining("runs.json");
    assertThat(node.listed()).containsExactly(newer, older);
  }

  @Test
  void retentionKeepsThePointsThatAreInUse() throws Exception {
    node.options.put(ReplicaOptions.KEEP, "keep-last=1");
    String used = node.sync();
    node.inUse.add(used);

    String newer = syncChange(1, 42);
    node.store.prune(ID, progress);
    assertThat(node.listed()).containsExactly(newer, used);

    node.inUse.clear();
    node.store.prune(ID, progress);
    assertThat(node.listed()).containsExactly(newer);
  }

  @Test
  void anotherGuestWithTheIdIsNotOverwritten() throws Exception {
    node.guests.create(ID, Map.of("scsi0", "store:0.001"));
    Map<String, String> before = config(ID);
    assertThatThrownBy(node::sync).hasMessageContaining("--id-map");
    assertThat(config(ID)).isEqualTo(before);
  }

  @Test
  void anotherNodeActivatesAReplicaOnlyFromSharedStorage() throws Exception {
    String point = node.sync();
    NodeName second = new NodeName("node2");
    Path cfg = node.dir.resolve("pve/storage.cfg");
    node.online.clear();
    node.store =
        node.start(
            new WiredMigration(
                NodeParts.of(
                        TestedQemu.settings(
                            second, node.dir.resolve("pve"), node.dir.resolve("run2")),
                        new Storages(cfg, second))
                    .with(Quorum.of(() -> true)),
                ClusterPeers.ALONE));
    assertThatThrownBy(() -> node.activate(point, progress))
        .hasMessageContaining("node 'node1', which is offline");

    Files.writeString(cfg, Files.readString(cfg).replaceFirst("\n", "\n\tshared 1\n"));
    var guest = node.activate(point, progress);

    assertThat(node.index().keeper()).isEqualTo(second);
    assertThat(node.dir.resolve("store/images/100/vm-100-disk-0.raw"))
        .hasBinaryContent(disk.content());
    assertThat(node.volumes()).as("the first node may still write its volume").hasSize(2);
    node.online.add(StoppedGuests.NODE);
    node.store.survey();
    assertThat(node.volumes()).containsExactly("vm-100-disk-0.raw");
  }

  @Test
  void aReplicaLeavesAFailedNodeForOneWithItsStorages() throws Exception {
    var point = node.sync();
    NodeName equipped = new NodeName("node3");
    Path cfg = node.dir.resolve("pve/storage.cfg");
    Files.writeString(
        cfg,
        Files.readString(cfg).replaceFirst("\n", "\n\tshared 1\n")
            + "\nzfspool: tank\n\tpool tank\n\tnodes node2,node3\n");
    node.online.add(equipped);

    assertThat(node.store.activator(node.index().on(new NodeName("node2")))).isEqualTo(equipped);
  }

  @Test
  void aContainerIsActivatedWithoutTheMarkOfItsMount() throws Exception {
    Path cfg = node.dir.resolve("pve/storage.cfg");
    Files.writeString(cfg, Files.readString(cfg).replace("images,", "rootdir,"));
    Path image = Files.write(node.dir.resolve("root.raw"), new byte[32 * BLOCK]);
    Duration limit = Duration.ofMinutes(1);
    assertThat(
            Program.run(
                    List.of("/sbin/mkfs.ext4", "-q", "-O", "mmp,^metadata_csum", image.toString()),
                    limit)
                .exitCode())
        .isZero();
    ByteBuffer content =
        ByteBuffer.wrap(Files.readAllBytes(image)).order(java.nio.ByteOrder.LITTLE_ENDIAN);
    int sequence = (int) content.getLong(1024 + 0x168) * (1024 << content.getInt(1024 + 0x18)) + 4;
    int clean = content.getInt(sequence);
    node.type = GuestType.CONTAINER;
    node.config = "hostname: db\nmp0: /srv,mp=/srv\nnet0: name=eth0,bridge=vmbr0\n";
    node.disks.clear();
    node.disks.put(
        "rootfs",
        new SourceDisk(disk.identity(), content.putInt(sequence, 5).array(), new BitSet()));
    String point = node.sync();

    VmId copy = node.store.copy(ID, point, NameMapping.SAME, "drill", progress);
    var guest = node.activate(point, progress);

    assertThat(node.wiring.containers.store.require(copy).values()).doesNotContainKey("mp0");
    assertThat(guest.config()).contains("rootfs: store:100/vm-100-disk-0.raw,size=4M");
    content.putInt(sequence, clean);
    for (String name : List.of("100/vm-100-disk-0.raw", "999999/vm-999999-disk-0.raw")) {
      assertThat(node.dir.resolve("store/images").resolve(name)).hasBinaryContent(content.array());
    }
  }
}
