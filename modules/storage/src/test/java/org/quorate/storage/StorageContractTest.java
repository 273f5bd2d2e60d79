package org.quorate.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.linux.process.Program;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.block.BlockStorage;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.block.RealCeph;
import org.quorate.storage.block.RealHost;
import org.quorate.storage.block.SimulatedCeph;
import org.quorate.storage.block.SimulatedHost;
import org.quorate.storage.block.TestedDevices;
import org.quorate.storage.ceph.CephClient;
import org.quorate.storage.directory.DirectoryStorage;
import org.quorate.storage.mount.ExpectedMounts;
import org.quorate.storage.mount.Mounts;
import org.quorate.storage.node.StorageContents;
import org.quorate.storage.node.Storages;
import org.quorate.testing.NeedsZfs;
import org.quorate.testing.Patience;

/**
 * Tests the contract of every storage type: files on a real disk, devices on a simulated host, and
 * RBD on a real Ceph where the property {@code quorate.test.ceph} names its {@code ceph.conf}
 * (suite {@code rbd}). On the host of {@code bin/test-storages} the devices and the network file
 * systems are real.
 */
class StorageContractTest {
  private static final VmId TEMPLATE = new VmId(100);
  private static final VmId CLONE = new VmId(101);
  private static final DiskSize SIZE = DiskSize.parse("4M");
  private static final Duration LIMIT = Patience.LIMIT;

  /** A storage type, and the kind of its disks. */
  enum Kind {
    QCOW2("dir: store\n\tpath %s\n", DiskFormat.QCOW2),
    RAW("dir: store\n\tpath %s\n", DiskFormat.RAW),
    BTRFS("btrfs: store\n\tpath %s\n", DiskFormat.RAW),
    NFS(
        "nfs: store\n\tpath %s\n\tserver 127.0.0.1\n\texport /\n\toptions vers=4.2\n",
        DiskFormat.QCOW2),
    CIFS(
        "cifs: store\n\tpath %s\n\tserver 127.0.0.1\n\tshare vms\n\tusername root\n",
        DiskFormat.QCOW2),
    LVM("lvm: store\n\tvgname node1\n", DiskFormat.RAW),
    LVMTHIN("lvmthin: store\n\tvgname node1\n\tthinpool data\n", DiskFormat.RAW),
    ZFS("zfspool: store\n\tpool rpool/data\n\tsparse 1\n", DiskFormat.RAW),
    RBD("rbd: store\n\tpool vms\n\tmonhost 10.0.3.1\n", DiskFormat.RAW);

    private final String definition;
    private final DiskFormat format;

    Kind(String definition, DiskFormat format) {
      this.definition = definition;
      this.format = format;
    }

    boolean files() {
      return definition.contains("path");
    }

    boolean mounted() {
      return this == NFS || this == CIFS;
    }
  }

  private static final BlockStorage.Exclusion ALONE =
      new BlockStorage.Exclusion() {
        @Override
        public <T> T alone(Work<T> work) throws IOException {
          return work.run();
        }
      };

  @TempDir Path dir;

  /** The host's devices, or Ceph's if the test requests a storage there. */
  private TestedDevices host = new SimulatedHost();

  private boolean mounted;

  private Path files() {
    return dir.resolve("files");
  }

  private Path images() {
    return files().resolve("images");
  }

  @BeforeEach
  void makeImages() throws IOException {
    Files.createDirectories(images());
  }

  @AfterEach
  void unmount() throws IOException {
    if (mounted) {
      ProgramRunner.REAL.run(List.of("umount", files().toString()));
    }
  }

  /** Mounts the real server's empty directory as a node does. */
  private void mount(StorageDefinition definition) throws IOException {
    Path secrets = Files.createDirectories(dir.resolve("priv/storage"));
    Files.writeString(secrets.resolve("store.pw"), "username=root\npassword=secret\n");
    new Mounts(
            ProgramRunner.REAL,
            Path.of("/proc/self/mountinfo"),
            secrets.getParent(),
            dir,
            ExpectedMounts.ofHost(Optional.empty()))
        .require(definition);
    mounted = true;
    ProgramRunner.REAL.run(List.of("rm", "-rf", images().toString()));
    Files.createDirectory(images());
  }

  private Storage storage(Kind kind) throws IOException {
    StorageDefinition definition =
        StorageConfig.parse(String.format(kind.definition, files())).storages().stream()
            .filter(one -> one.id().value().equals("store"))
            .findFirst()
            .orElseThrow();
    boolean realHost = Boolean.getBoolean("quorate.test.host");
    if (realHost && kind.mounted()) {
      mount(definition);
    }
    if (kind.files()) {
      return new DirectoryStorage(definition);
    }
    if (kind == Kind.RBD) {
      String real = System.getProperty("quorate.test.ceph", "");
      Path config = real.isEmpty() ? dir.resolve("ceph.conf") : Path.of(real);
      host = real.isEmpty() ? new SimulatedCeph() : new RealCeph(config);
      return BlockStorage.of(definition, new CephClient(config, "admin"), host, ALONE);
    }
    if (realHost) {
      host = new RealHost();
    }
    return BlockStorage.of(definition, host, ALONE);
  }

  /** What a guest writes at the beginning of its disk. */
  private void write(Kind kind, Storage storage, VolumeId disk, int pattern) throws Exception {
    if (kind.files()) {
      assertThat(io(storage, disk, "write -P " + pattern + " 0 64k")).contains("wrote");
    } else {
      host.write(device(kind, disk), "pattern " + pattern);
    }
  }

  private boolean holds(Kind kind, Storage storage, VolumeId disk, int pattern) throws Exception {
    return kind.files()
        ? !io(storage, disk, "read -P " + pattern + " 0 64k").contains("verification failed")
        : host.read(device(kind, disk)).equals("pattern " + pattern);
  }

  private static String device(Kind kind, VolumeId disk) {
    String place =
        switch (kind) {
          case ZFS -> "rpool/data/";
          case LVM, LVMTHIN -> "node1/";
          case QCOW2, RAW, BTRFS, NFS, CIFS, RBD -> "";
        };
    return place + disk.own().name();
  }

  private static String io(Storage storage, VolumeId disk, String command) throws Exception {
    String format = DirectoryLayout.format(disk).word();
    List<String> argv = new ArrayList<>(List.of("qemu-io", "-f", format, "-c", command));
    argv.add(storage.path(disk).toString());
    Program.Result result = Program.run(argv, LIMIT);
    assertThat(result.exitCode()).as(result.errors()).isZero();
    return result.output();
  }

  private Volume base(Kind kind, Storage storage) throws Exception {
    Volume disk = storage.allocate(TEMPLATE, kind.format, SIZE);
    write(kind, storage, disk.id(), 1);
    return storage.toBase(disk.id());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LVM")
  void aLinkedCloneBeginsAsItsBaseAndKeepsItsOwnWrites(Kind kind) throws Exception {
    Storage storage = storage(kind);
    Volume base = base(kind, storage);
    assertThat(base.id().name()).contains("base-100-disk-0");
    Volume clone = storage.link(base.id(), CLONE);
    assertThat(clone.size()).isEqualTo(SIZE);
    assertThat(clone.id().owner()).contains(CLONE);
    storage.activate(clone.id());
    assertThat(holds(kind, storage, clone.id(), 1)).isTrue();
    write(kind, storage, clone.id(), 2);
    assertThat(holds(kind, storage, base.id(), 1)).isTrue();
    assertThat(holds(kind, storage, clone.id(), 2)).isTrue();
    assertThat(storage.list()).containsExactlyInAnyOrder(base, clone);
    assertThat(storage.find(clone.id())).contains(clone);
    assertThat(storage.clones(base.id()))
        .isEqualTo(clone.id().origin().isPresent() ? List.of(clone) : List.of());
    storage.free(clone.id());
    assertThat(storage.clones(base.id())).isEmpty();
    storage.free(base.id());
    assertThat(storage.list()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aDiskThatArrivedGetsItsNameOnce(Kind kind) throws Exception {
    Storage storage = storage(kind);
    Volume arriving =
        storage.create(CLONE, "vm-" + CLONE + "-arriving-scsi0-01234567", kind.format, SIZE);
    write(kind, storage, arriving.id(), 3);
    VolumeId name =
        new VolumeId(
            arriving.id().storage(),
            arriving.id().name().replace("arriving-scsi0-01234567", "disk-0"));
    for (int daemon = 0; daemon < 2; daemon++) { // the first one died before it recorded the name
      assertThat(storage.renamed(arriving.id(), name))
          .isEqualTo(new Volume(name, kind.format, SIZE));
      assertThat(holds(kind, storage, name, 3)).isTrue();
    }
    assertThat(storage.list()).hasSize(1);
  }

  @ParameterizedTest
  @EnumSource
  void aDiskIsGivenToAnotherGuest(Kind kind) throws Exception {
    Storage storage = storage(kind);
    VolumeId disk = storage.allocate(TEMPLATE, kind.format, SIZE).id();
    write(kind, storage, disk, 1);
    VolumeId there = storage.allocate(CLONE, kind.format, SIZE).id();
    Volume given = storage.give(disk, CLONE);
    assertThat(given.id().owner()).contains(CLONE);
    assertThat(given.size()).isEqualTo(SIZE);
    assertThat(holds(kind, storage, given.id(), 1)).isTrue();
    assertThat(storage.list()).extracting(Volume::id).containsExactlyInAnyOrder(there, given.id());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LVM")
  void aCloneIsABaseItself(Kind kind) throws Exception {
    Storage storage = storage(kind);
    Volume first = storage.toBase(storage.link(base(kind, storage).id(), CLONE).id());
    Volume second = storage.link(first.id(), new VmId(102));
    storage.activate(second.id());
    assertThat(holds(kind, storage, second.id(), 1)).isTrue();
    assertThat(storage.list()).hasSize(3).contains(second);
  }

  @ParameterizedTest
  @EnumSource
  void aDiskGoesBackToItsSnapshots(Kind kind) throws Exception {
    Storage storage = storage(kind);
    VolumeId disk = storage.allocate(TEMPLATE, kind.format, SIZE).id();
    VolumeId other = storage.allocate(TEMPLATE, kind.format, SIZE).id();
    if (kind == Kind.RAW || kind == Kind.LVM) {
      assertThat(storage.links()).isEqualTo(kind == Kind.RAW);
      assertThat(storage.snapshots(disk)).isEmpty();
      return;
    }
    VolumeSnapshots snapshots = storage.snapshots(disk).orElseThrow();
    write(kind, storage, disk, 1);
    snapshots.take("first");
    assertThatThrownBy(() -> snapshots.take("first")).isInstanceOf(IOException.class);
    write(kind, storage, disk, 2);
    snapshots.take("second_one");
    write(kind, storage, disk, 3);
    assertThat(snapshots.has("first") && snapshots.has("second_one")).isTrue();
    assertThat(snapshots.has("second")).isFalse();
    assertThat(storage.snapshots(other).orElseThrow().has("first")).isFalse();
    assertThat(storage.list()).hasSize(2);

    snapshots.rollback("second_one");
    assertThat(holds(kind, storage, disk, 2)).isTrue();
    if (snapshots.keepsNewer()) {
      assertThat(snapshots.inTheWay("first")).isEmpty();
      snapshots.rollback("first");
      assertThat(holds(kind, storage, disk, 1)).isTrue();
      snapshots.rollback("second_one");
      assertThat(holds(kind, storage, disk, 2)).isTrue();
    } else {
      assertThat(snapshots.inTheWay("first")).containsExactly("second_one");
      assertThatThrownBy(() -> snapshots.rollback("first")).isInstanceOf(IOException.class);
    }
    snapshots.delete("second_one");
    snapshots.rollback("first");
    assertThat(holds(kind, storage, disk, 1)).isTrue();
    assertThat(snapshots.has("second_one")).isFalse();
    storage.free(disk);
    storage.free(other);
    assertThat(kind.files() ? List.of(images().toFile().list()) : host.devices()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"LVMTHIN", "ZFS", "RBD"})
  void aSnapshotIsReadAsARawImageOfItsOwnSize(Kind kind) throws Exception {
    Storage storage = storage(kind);
    VolumeId disk = storage.allocate(TEMPLATE, kind.format, SIZE).id();
    VolumeSnapshots snapshots = storage.snapshots(disk).orElseThrow();
    write(kind, storage, disk, 1);
    snapshots.take("first");
    write(kind, storage, disk, 2);
    storage.grow(disk, DiskSize.parse("8M"), false);
    try (VolumeSnapshots.RawImage image = snapshots.open("first").orElseThrow()) {
      assertThat(image.size()).isEqualTo(SIZE);
      assertThat(host.readAt(image.address())).isEqualTo("pattern 1");
    }
    assertThatThrownBy(() -> snapshots.open("other")).hasMessageContaining("no snapshot 'other'");
    storage.free(disk);
    assertThat(host.devices()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"LVMTHIN", "ZFS", "RBD"})
  void snapshotsFollowTheirDiskAndNotItsName(Kind kind) throws Exception {
    Storage storage = storage(kind);
    VolumeId disk = storage.allocate(TEMPLATE, kind.format, SIZE).id();
    storage.snapshots(disk).orElseThrow().take("first");
    VolumeId given = storage.give(disk, CLONE).id();
    assertThat(storage.allocate(TEMPLATE, kind.format, SIZE).id()).isEqualTo(disk);
    assertThat(storage.snapshots(disk).orElseThrow().has("first")).isFalse();
    assertThat(storage.snapshots(given).orElseThrow().has("first")).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"LVM", "LVMTHIN", "ZFS", "RBD"})
  void newVolumesReadAsZerosOnlyWhereThatIsGuaranteed(Kind kind) throws Exception {
    Storage storage = storage(kind);
    assertThat(storage.allocatesZeroed()).isEqualTo(kind != Kind.LVM);
    if (kind == Kind.LVMTHIN) {
      host.run(List.of("lvchange", "--zero", "n", "node1/data"));
      try {
        assertThat(storage.allocatesZeroed()).isFalse();
      } finally {
        host.run(List.of("lvchange", "--zero", "y", "node1/data"));
      }
    }
  }

  @Test
  @NeedsZfs
  void proxmoxVesReplicationSnapshotsDoNotBlockARollbackAndCanBeDeleted() throws Exception {
    Storage storage = storage(Kind.ZFS);
    VolumeId disk = storage.allocate(TEMPLATE, DiskFormat.RAW, SIZE).id();
    VolumeSnapshots snapshots = storage.snapshots(disk).orElseThrow();
    String older = "__replicate_100-0_1760000000__";
    String newer = "__replicate_100-1_1760000900__";
    write(Kind.ZFS, storage, disk, 1);
    for (String name : List.of(older, "first", newer, "second")) {
      snapshots.take(name);
    }
    write(Kind.ZFS, storage, disk, 2);
    assertThat(snapshots.inTheWay("first")).containsExactly("second");
    assertThatThrownBy(() -> snapshots.rollback("first")).hasMessageContaining("Delete second");
    assertThat(snapshots.has(newer)).isTrue();
    snapshots.delete("second");
    snapshots.rollback("first");
    assertThat(holds(Kind.ZFS, storage, disk, 1)).isTrue();
    assertThat(snapshots.has(older)).isTrue();
    storage.deleteForeignReplicationSnapshots(disk);
    assertThat(host.devices())
        .containsExactlyInAnyOrder("rpool/data/vm-100-disk-0", "rpool/data/vm-100-disk-0@first");
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "LVM")
  void aBaseBecomesADiskAgain(Kind kind) throws Exception {
    Storage storage = storage(kind);
    Volume base = base(kind, storage);
    assertThat(storage.toBase(base.id())).isEqualTo(base);
    storage.free(storage.link(base.id(), CLONE).id());
    Volume disk = storage.toDisk(base.id());
    assertThat(disk.id()).isEqualTo(base.id().asDisk());
    write(kind, storage, disk.id(), 3);
    // Simulates a daemon that died between the rename and its record.
    assertThat(storage.toBase(disk.id())).isEqualTo(storage.toBase(disk.id())).isEqualTo(base);
    assertThat(holds(kind, storage, storage.link(base.id(), CLONE).id(), 3)).isTrue();
    assertThatThrownBy(() -> storage.link(disk.id(), CLONE)).isInstanceOf(IOException.class);
  }

  /** RBD is always shared, and has no identity. */
  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "RBD")
  void theIdentityOutlastsTheVolumes(Kind kind) throws Exception {
    Storage storage = storage(kind);
    String identity = storage.identity().orElseThrow();
    assertThat(identity).matches("\\w[\\w-]+");
    VolumeId disk = storage.allocate(CLONE, kind.format, SIZE).id();
    assertThat(storage.identity()).contains(identity);
    if (!kind.mounted() && (kind.files() || host instanceof RealHost)) {
      VolumeId absent = new VolumeId(disk.storage(), disk.name().replace("disk-0", "disk-1"));
      StorageContents contents = contents(String.format(kind.definition, files()), disk, absent);
      assertThat(contents.identity()).contains(identity);
      assertThat(contents.present()).containsExactly(disk);
    }
    if (host instanceof RealHost) {
      String place = "node1|(?<=rpool/)data";
      assertThat(contents(kind.definition.replaceFirst(place, "node2")).identity())
          .get()
          .isNotEqualTo(identity);
      assertThatThrownBy(() -> contents(kind.definition.replaceFirst(place, "gone")))
          .as("unavailable, not empty")
          .isInstanceOf(IOException.class);
    }
    storage.free(disk);
    assertThat(storage.list()).isEmpty();
    assertThat(storage.identity()).contains(identity);
  }

  private StorageContents contents(String definition, VolumeId... volumes) throws IOException {
    Path file = Files.writeString(dir.resolve("storage.cfg"), definition);
    return StorageContents.read(
        new Storages(file, new NodeName("node1")), new StorageId("store"), Set.of(volumes));
  }
}
