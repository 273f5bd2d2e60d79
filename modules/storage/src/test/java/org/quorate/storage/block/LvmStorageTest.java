package org.quorate.storage.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.DiskFormat;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Storage;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;

/** The options of LVM storages: on a simulated host, and on that of {@code bin/test-storages}. */
class LvmStorageTest {
  private static final VmId VM = new VmId(100);
  private static final VmId OTHER = new VmId(101);
  private static final DiskSize SIZE = DiskSize.parse("4M");
  private static final DiskSize LARGER = DiskSize.parse("8M");

  private TestedDevices host = new SimulatedHost();

  /** The storage's commands, with "locked " in front of those under the lock; it grows. */
  private final List<String> called = new ArrayList<>();

  /** How many calls hold the lock now. */
  private int locked;

  /** The program at which the daemon dies; empty for none. */
  private String diesAt = "";

  /** Whether udev has all devices open; it closes them when it settles. */
  private boolean udevProbes;

  @BeforeEach
  void host() throws IOException {
    if (Boolean.getBoolean("quorate.test.host")) {
      host = new RealHost();
    }
  }

  private static StorageDefinition san(StorageConfig config) {
    return config.storage(new StorageId("san")).orElseThrow();
  }

  private Storage storage(String node, String text) {
    StorageConfig config = StorageConfig.parse(text);
    ProgramRunner programs =
        argv -> {
          if (argv.getFirst().equals(diesAt)) {
            throw new IOException("killed");
          }
          called.add((locked > 0 ? "locked " : "") + String.join(" ", argv));
          udevProbes &= !argv.getFirst().equals("udevadm");
          if (udevProbes && called.getLast().startsWith("lvchange --activate n")) {
            throw new IOException("Logical volume in use");
          }
          String output = host.run(argv);
          return udevProbes && argv.getFirst().equals("dmsetup")
              ? output.replace(":0:", ":1:")
              : output;
        };
    BlockStorage.Exclusion lock =
        new BlockStorage.Exclusion() {
          @Override
          public <T> T alone(Work<T> work) throws IOException {
            locked++;
            try {
              return work.run();
            } finally {
              locked--;
            }
          }
        };
    return BlockStorage.of(
        VolumeGroupUsers.of(san(config), config.storages(), new NodeName(node)), programs, lock);
  }

  private Storage lvm(String options) {
    return storage("a", "lvm: san\n\tvgname node1\n" + options);
  }

  /** Creates a volume as an administrator or another program does. */
  private VolumeId foreign(String name) throws IOException {
    host.run(List.of("lvcreate", "--yes", "--name", name, "--size", "4194304b", "node1"));
    return new VolumeId(new StorageId("san"), name);
  }

  private String field(String field, String name) throws IOException {
    return host.run(List.of("lvs", "--noheadings", "--options", field, "node1/" + name)).strip();
  }

  @Test
  void everyMetadataChangeOfASharedGroupHoldsTheLockAndZeroingDoesNot() throws Exception {
    Storage storage = lvm("\tshared 1\n");
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    storage.grow(disk, LARGER, false);
    storage.toDisk(storage.toBase(disk).id());
    storage.free(storage.give(disk, OTHER).id());
    VolumeId old = foreign("vm-100-disk-7");
    storage.activate(old);
    lvm("\tshared 1\n\tsaferemove 1\n").free(old);
    String change = "(lvcreate|lvextend|lvrename|lvremove|lvchange .*(tag|setauto)).*";
    assertThat(called).noneMatch(line -> line.matches(change));
    assertThat(called.stream().map(line -> line.replaceFirst("^(locked \\S+|\\S+).*", "$1")))
        .contains("locked lvcreate", "locked lvextend", "locked lvrename", "locked lvremove")
        .contains("blkdiscard")
        .doesNotContain("locked blkdiscard");
  }

  @Test
  void sharedVolumesAreActiveOnlyOnDemandAlsoThoseOfAnEarlierRelease() throws Exception {
    Storage storage = lvm("\tshared 1\n");
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    assertThat(field("autoactivation", disk.name()) + field("lv_active", disk.name())).isEmpty();
    storage.activate(disk);
    assertThat(field("lv_active", disk.name())).isEqualTo("active");
    storage.deactivate(disk);
    storage.deactivate(disk);
    storage.deactivate(VolumeId.parse("san:vm-100-disk-9"));
    assertThat(field("lv_active", disk.name())).isEmpty();

    foreign("swap");
    foreign("vm-101-disk-0");
    storage.recover();
    assertThat(field("autoactivation", "vm-101-disk-0")).isEmpty();
    storage.activate(foreign("vm-101-disk-1"));
    assertThat(field("autoactivation", "vm-101-disk-1")).isEmpty();
    assertThat(field("autoactivation", "swap")).isEqualTo("enabled");
  }

  @Test
  void aVolumeThatUdevProbesIsDeactivatedAfterwards() throws Exception {
    Storage storage = lvm("\tshared 1\n");
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    storage.activate(disk);
    udevProbes = true;
    storage.deactivate(disk);
    assertThat(field("lv_active", disk.name())).isEmpty();
  }

  @Test
  void aLocalGroupKeepsItsVolumesActive() throws Exception {
    Storage storage = lvm("");
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    storage.deactivate(disk);
    storage.recover();
    assertThat(field("lv_active", disk.name())).isEqualTo("active");
    assertThat(field("autoactivation", disk.name())).isEqualTo("enabled");
  }

  @Test
  void anInterruptedSaferemoveKeepsTheExtentsAndIsResumedByItsOwnNodeOnly() throws Exception {
    String text = "lvm: san\n\tvgname node1\n\tsaferemove yes\n";
    Storage storage = storage("a", text);
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    host.write("node1/" + disk.name(), "pattern 7");
    diesAt = "blkdiscard";
    assertThatThrownBy(() -> storage.free(disk)).hasMessageContaining("Its space stays allocated");
    assertThat(storage.list()).isEmpty();
    String marked = "node1/" + host.devices().getFirst().replace("node1/", "");
    diesAt = "";
    storage("b", text).recover();
    assertThat(host.read(marked)).isEqualTo("pattern 7");
    diesAt = "lvremove";
    assertThatThrownBy(() -> storage("a", text).recover()).isInstanceOf(IOException.class);
    assertThat(host.read(marked)).isEqualTo("pattern 0");
    diesAt = "";
    storage("a", text).recover();
    assertThat(host.devices()).isEmpty();
  }

  @Test
  void aThickVolumeIsZeroedUnlessEveryThickStorageOfItsGroupTurnsThatOff() throws Exception {
    String off = "\tsaferemove 0\n";
    assertThat(isZeroedAtRemoval(lvm(""))).isTrue();
    assertThat(isZeroedAtRemoval(lvm(off + "\nlvm: alias\n\tvgname node1\n"))).isTrue();
    assertThat(isZeroedAtRemoval(lvm(off + "\nlvmthin: thin\n\tvgname node1\n\tthinpool data\n")))
        .isFalse();
  }

  private boolean isZeroedAtRemoval(Storage storage) throws Exception {
    called.clear();
    storage.free(storage.allocate(VM, DiskFormat.RAW, SIZE).id());
    return called.stream().anyMatch(line -> line.startsWith("blkdiscard --zeroout"));
  }

  @Test
  void sharedAndSaferemoveOfAnotherStorageOnTheSameGroupApply() throws Exception {
    Storage storage = lvm("\nlvm: alias\n\tvgname node1\n\tshared 1\n\tsaferemove 1\n");
    storage.free(storage.allocate(VM, DiskFormat.RAW, SIZE).id());
    assertThat(called)
        .anyMatch(line -> line.startsWith("blkdiscard --zeroout"))
        .anyMatch(line -> line.startsWith("locked lvremove"));
  }

  @Test
  void theThroughputOptionPacesZeroingAndAnInvalidOneFreesNothing() throws Exception {
    Storage invalid = lvm("\tsaferemove 1\n\tsaferemove_throughput fast\n");
    VolumeId disk = invalid.allocate(VM, DiskFormat.RAW, SIZE).id();
    assertThatThrownBy(() -> invalid.free(disk))
        .hasMessageContaining("'fast' is not a valid saferemove_throughput");
    assertThat(invalid.find(disk)).isPresent();
    String options = "\tsaferemove 1\n\tsaferemove_throughput -3145728\n\tsaferemove-stepsize 2\n";
    lvm(options).free(disk);
    assertThat(called.stream().filter(line -> line.startsWith("blkdiscard")))
        .map(line -> line.replaceFirst(".* (--offset.*) /dev/.*", "$1"))
        .containsExactly(
            "--offset=0 --length=3145728 --step=2097152",
            "--offset=3145728 --length=1048576 --step=1048576");
    WipeRate rate =
        WipeRate.of(san(StorageConfig.parse("lvm: san\n\tsaferemove_throughput 10M\n")));
    assertThat(rate.timeFor(30 << 20)).isEqualTo(Duration.ofSeconds(3));
  }

  @Test
  void taggedOnlyKeepsEveryOperationAwayFromUntaggedVolumes() throws Exception {
    Storage storage = lvm("\ttagged_only on\n\tsaferemove 1\n");
    VolumeId untagged = foreign("vm-100-disk-0");
    Volume own = storage.allocate(VM, DiskFormat.RAW, SIZE);
    assertThat(own.id().name()).isEqualTo("vm-100-disk-1");
    assertThat(storage.list()).containsExactly(own);
    assertThat(storage.find(untagged)).isEmpty();
    for (ThrowingCallable refused :
        List.<ThrowingCallable>of(() -> storage.free(untagged), () -> storage.activate(untagged))) {
      assertThatThrownBy(refused)
          .isInstanceOf(InvalidInput.class)
          .hasMessageContaining("tagged_only");
    }
    for (ThrowingCallable failing :
        List.<ThrowingCallable>of(
            () -> storage.grow(untagged, LARGER, false),
            () -> storage.give(untagged, OTHER),
            () -> storage.toBase(untagged),
            () -> storage.renamed(own.id(), untagged),
            () -> storage.create(VM, untagged.name(), DiskFormat.RAW, SIZE))) {
      assertThatThrownBy(failing).isInstanceOf(IOException.class);
    }
    Volume given = storage.give(own.id(), OTHER);
    assertThat(field("lv_tags", given.id().name())).isEqualTo("pve-vm-101");
    assertThat(lvm("").list()).containsExactly(new Volume(untagged, DiskFormat.RAW, SIZE), given);
  }

  @Test
  void aThinVolumeKeepsItsTagAndItsNameThroughAnInterruptedRollback() throws Exception {
    Storage storage = storage("a", "lvmthin: san\n\tvgname node1\n\tthinpool data\n");
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    VolumeSnapshots snapshots = storage.snapshots(disk).orElseThrow();
    snapshots.take("first");
    host.run(List.of("lvrename", "node1", disk.name(), "last_" + disk.name()));
    VolumeId next = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    assertThat(next).isNotEqualTo(disk);
    storage.free(next);
    diesAt = "lvremove";
    assertThatThrownBy(() -> snapshots.rollback("first")).hasMessage("killed");
    assertThat(field("lv_tags", disk.name())).isEqualTo("pve-vm-100");
    diesAt = "";
    storage.free(disk);
    assertThat(host.devices()).isEmpty();
  }

  @Test
  void freeingAThinVolumeInTheMiddleOfARollbackLeavesNothing() throws Exception {
    Storage storage = storage("a", "lvmthin: san\n\tvgname node1\n\tthinpool data\n");
    VolumeId disk = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    storage.snapshots(disk).orElseThrow().take("first");
    host.run(List.of("lvrename", "node1", disk.name(), "last_" + disk.name()));
    storage.free(disk);
    assertThat(host.devices()).isEmpty();
  }

  @Test
  void aQcow2VolumeIsActivatedAndFreedWithItsChainAndIsNeverResizedOrRenamed() throws Exception {
    Storage storage = lvm("\tshared 1\n\tsaferemove 1\n");
    VolumeId disk = foreign("vm-100-disk-0.qcow2");
    String backing = foreign("snap_vm-100-disk-0_first.qcow2").name();
    assertThat(storage.list()).containsExactly(new Volume(disk, DiskFormat.QCOW2, SIZE));
    VolumeId raw = storage.allocate(VM, DiskFormat.RAW, SIZE).id();
    assertThat(raw.name()).isEqualTo("vm-100-disk-1");
    storage.deactivate(disk);
    assertThat(field("lv_active", backing)).isEmpty();
    storage.activate(disk);
    assertThat(field("lv_active", backing)).isEqualTo("active");
    for (ThrowingCallable refused :
        List.<ThrowingCallable>of(
            () -> storage.grow(disk, LARGER, false),
            () -> storage.give(disk, OTHER),
            () -> storage.toBase(disk))) {
      assertThatThrownBy(refused).hasMessageContaining("snapshot-as-volume-chain");
    }
    storage.free(disk);
    assertThat(called.stream().filter(line -> line.startsWith("blkdiscard"))).hasSize(2);
    assertThat(host.devices()).singleElement().asString().endsWith(raw.name());
  }
}
