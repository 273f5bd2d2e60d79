package org.quorate.migration.storages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.blocks.FailingTargets.run;
import static org.quorate.vm.GuestDiskContent.assertHolds;
import static org.quorate.vm.GuestDiskContent.write;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.snapshot.DiskRollback;
import org.quorate.migration.TargetStorages;
import org.quorate.migration.TwoNodes;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.node.Storages;
import org.quorate.testing.NeedsZfs;
import org.quorate.testing.Suite;
import org.quorate.testing.ZfsCases;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.volume.ConfiguredDisks;

/** Copies and rollbacks on LVM, thin LVM and ZFS, on the host of {@link KernelStoragesTest}. */
@Tag(Suite.KERNEL_GUESTS)
@EnabledIfSystemProperty(named = "quorate.test.host", matches = "true")
class KernelCopiesTest extends TwoNodes {
  private static final String DATA = "1M 1M";

  @BeforeEach
  void storages() throws Exception {
    for (NodeName node : List.of(NODE1, NODE2)) {
      run("lvremove", "--yes", "--select", "lv_name=~^vm-", node.value()); // left by other tests
      Files.writeString(
          dir.resolve("pve/" + node + ".cfg"),
          ZfsCases.usable(
              """

              lvmthin: thin
              \tvgname %1$s
              \tthinpool data
              \tcontent images

              lvm: thick
              \tvgname %1$s
              \tcontent images

              zfspool: zfs
              \tpool rpool/%1$s
              \tsparse 1
              \tcontent images
              """
                  .formatted(node)),
          StandardOpenOption.APPEND);
    }
    source.driver().stop(VM, false, Progress.SILENT);
  }

  private Storages storagesOf(NodeName node) {
    return new Storages(dir.resolve("pve/" + node + ".cfg"), node);
  }

  private Path disk(NodeName node, VmId vmid, String key) throws Exception {
    VolumeId volume =
        ConfiguredDisks.volume((node.equals(NODE1) ? source : destination).config(vmid), key);
    storagesOf(node).activate(volume);
    return storagesOf(node).path(volume);
  }

  private void set(String key, String value) throws Exception {
    source.changes().set(VM, ConfigChange.set(Map.of(key, value)), Progress.SILENT);
  }

  private void move(String storage) throws Exception {
    StorageId target = new StorageId(storage);
    source.disks().move(VM, "scsi0", target, Optional.empty(), true, Optional.empty(), progress);
  }

  private void assertThin(NodeName node) throws Exception {
    Path device = disk(node, VM, "scsi0");
    assertHolds(device, 7, DATA);
    assertHolds(device, 0, "2M 30M");
    String percent = run("lvs", "--noheadings", "--options", "data_percent", device.toString());
    assertThat(Double.parseDouble(percent.strip())).isLessThan(15);
  }

  @Test
  @NeedsZfs
  void aDiskStaysThinOnThinLvm() throws Exception {
    set("scsi0", "own:0.03125");
    write(disk(NODE1, VM, "scsi0"), 7, DATA);
    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    move("thin");
    assertThin(NODE1);
    source.liveMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress);
    await().atMost(LIMIT).until(() -> destination.config(VM).get("lock").isEmpty());
    assertThin(NODE2);
    destination.driver().stop(VM, false, Progress.SILENT);
    way.set(new Direct(source));
    destination
        .offlineMigration()
        .migrate(
            VM, NODE1, TERMS.withLocalDisks(TargetStorages.parse("thin:zfs")), false, progress);
    move("thin");
    assertThin(NODE1);
    source.driver().destroy(VM, true, false, Progress.SILENT);
  }

  @Test
  void aMigrationAvoidsNamesThatTheTargetsVolumeGroupUses() throws Exception {
    run("lvcreate", "--yes", "--size", "4M", "--name", "vm-100-disk-0", "node2");
    set("scsi0", "thin:0.004");
    assertThatThrownBy(() ->
            source.offlineMigration().migrate(VM, NODE2, TERMS.withLocalDisks(), false, progress))
        .hasMessageContaining("another volume of the volume group has that name");

    move("own");
    TargetStorages toThin = TargetStorages.parse("own:thin");
    source.offlineMigration().migrate(VM, NODE2, TERMS.withLocalDisks(toThin), false, progress);
    assertThat(destination.config(VM).get("lock")).isEmpty();
    assertThat(destination.config(VM).get("scsi0").orElseThrow()).startsWith("thin:vm-100-disk-1");
    destination.driver().destroy(VM, true, false, Progress.SILENT);
  }

  @Test
  @NeedsZfs
  void anInterruptedRollbackIsResumedAndItsSnapshotIsCloned() throws Exception {
    set("scsi0", "thin:0.004");
    set("scsi1", "zfs:0.004");
    source.changes().set(VM, ConfigChange.delete("virtio0"), Progress.SILENT);
    List<String> keys = List.of("scsi0", "scsi1");
    for (String key : keys) {
      write(disk(NODE1, VM, key), 1, DATA);
    }
    source.snapshots().take(VM, "first", "", progress);
    for (String key : keys) {
      write(disk(NODE1, VM, key), 2, DATA);
    }
    VmId clone = new VmId(101);
    Optional<String> none = Optional.empty();
    Optional<StorageId> own = Optional.of(new StorageId("own"));
    source
        .clones()
        .clone(
            VM,
            new GuestClones.Request(
                clone, none, none, Optional.of("first"), own, Optional.empty(), true),
            progress);

    VmConfig config = source.config(VM);
    VolumeSnapshots thin =
        storagesOf(NODE1).snapshots(ConfiguredDisks.volume(config, "scsi0")).orElseThrow();
    thin.take(DiskRollback.SAFETY);
    thin.rollback("first");
    SortedMap<String, String> begun = new TreeMap<>(config.snapshot("first").orElseThrow());
    begun.put("snapstate", "rollback");
    store().write(VM, config.with("lock", "rollback").withSnapshot("first", begun, ""));
    source.snapshots().rollback(VM, "first", progress);
    assertThat(thin.has(DiskRollback.SAFETY)).isFalse();
    for (String key : keys) {
      assertHolds(disk(NODE1, VM, key), 1, DATA);
      assertHolds(disk(NODE1, clone, key), 1, DATA);
    }
    source.driver().destroy(VM, true, false, Progress.SILENT);
  }

  private VmConfigStore store() {
    return new VmConfigStore(dir.resolve("pve/nodes"), NODE1);
  }

  @Test
  void aQcow2ChainOnLvmStartsAndIsConvertedByAMove() throws Exception {
    String top = "vm-100-disk-0.qcow2";
    String member = "snap_vm-100-disk-0_first.qcow2";
    for (String name : List.of(member, top)) {
      run("lvcreate", "--yes", "--size", "8M", "--name", name, "node1");
    }
    Path device = Path.of("/dev/node1", top);
    run("qemu-img", "create", "-f", "qcow2", "/dev/node1/" + member, "4M");
    write(device.resolveSibling(member), 7, DATA);
    run("qemu-img", "create", "-f", "qcow2", "-F", "qcow2", "-b", member, device.toString());
    write(device, 8, "2M 64k");
    run("lvchange", "--activate", "n", "node1/" + top, "node1/" + member);
    store().write(VM, source.config(VM).with("scsi0", "thick:" + top + ",size=4M"));

    source.driver().start(VM, StartOptions.DEFAULT, Progress.SILENT);
    assertThatThrownBy(() -> move("own")).hasMessageContaining("qcow2 volume on LVM");
    source.driver().stop(VM, false, Progress.SILENT);
    move("own");
    assertThat(source.config(VM).get("scsi0").orElseThrow()).endsWith("size=4M");
    assertHolds(disk(NODE1, VM, "scsi0"), 7, DATA);
    assertHolds(disk(NODE1, VM, "scsi0"), 8, "2M 64k");
    assertThat(run("lvs", "--noheadings", "node1")).doesNotContain("qcow2");
  }
}
