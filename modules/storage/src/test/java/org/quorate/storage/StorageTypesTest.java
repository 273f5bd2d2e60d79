package org.quorate.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.model.InvalidInput;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.block.BlockStorage;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.mount.ExpectedMounts;
import org.quorate.storage.mount.Mounts;

/** Tests which programs a storage calls and how it parses their real output. */
class StorageTypesTest {
  private static final VmId VM = new VmId(100);
  private static final BlockStorage.Exclusion ALONE =
      new BlockStorage.Exclusion() {
        @Override
        public <T> T alone(Work<T> work) throws IOException {
          return work.run();
        }
      };

  private final List<String> called = new ArrayList<>();

  private ProgramRunner answering(String program, String output) {
    return argv -> {
      called.add(String.join(" ", argv));
      return argv.getFirst().equals(program) ? output : "";
    };
  }

  private static StorageDefinition definition(String text) {
    StorageConfig config = StorageConfig.parse(text);
    assertThat(config.notices()).isEmpty();
    return config.storages().stream()
        .filter(storage -> !storage.id().value().equals("local"))
        .findFirst()
        .orElseThrow();
  }

  @Test
  void thinVolumesAreFoundNamedAndCut() throws Exception {
    Storage storage =
        BlockStorage.of(
            definition("lvmthin: local-lvm\n\tthinpool data\n\tvgname pve\n\tcontent images\n"),
            answering(
                "lvs",
                """
                  data:151397597184::
                  root:31138512896::
                  vm-100-disk-0:34359738368:data:
                  vm-101-disk-0:4194304:data:base-102-disk-0
                """),
            ALONE);
    assertThat(storage.list())
        .extracting(volume -> volume.id().toString())
        .containsExactly("local-lvm:vm-100-disk-0", "local-lvm:base-102-disk-0/vm-101-disk-0");
    called.clear();
    Volume made = storage.allocate(VM, DiskFormat.RAW, DiskSize.parse("8G"));
    assertThat(made.id().name()).isEqualTo("vm-100-disk-1");
    assertThat(called)
        .contains(
            "lvcreate --yes --name vm-100-disk-1 --addtag pve-vm-100 --virtualsize 8589934592b"
                + " --thinpool data pve");
    assertThat(storage.path(made.id())).isEqualTo(Path.of("/dev/pve/vm-100-disk-1"));
    storage.free(VolumeId.parse("local-lvm:vm-100-disk-0"));
    assertThat(called).last().isEqualTo("lvremove --yes pve/vm-100-disk-0");
  }

  @Test
  void roomIsReadAsEachTypeTellsIt() throws Exception {
    assertThat(
            BlockStorage.of(
                    definition("lvmthin: ll\n\tthinpool data\n\tvgname pve\n"),
                    answering("lvs", "  1000:12.34\n"),
                    ALONE)
                .space())
        .isEqualTo(new Storage.Space(1000, 123, 877));
    assertThat(
            BlockStorage.of(
                    definition("lvm: ll\n\tvgname san\n"), answering("vgs", "  1000:400\n"), ALONE)
                .space())
        .isEqualTo(new Storage.Space(1000, 600, 400));
    assertThat(
            BlockStorage.of(
                    definition("zfspool: ll\n\tpool rpool/data\n"),
                    answering("zfs", "300\n700\n"),
                    ALONE)
                .space())
        .isEqualTo(new Storage.Space(1000, 300, 700));
  }

  @Test
  void zfsVolumesAreMadeOfWholeMebibytes() throws Exception {
    Storage storage =
        BlockStorage.of(
            definition("zfspool: zz\n\tpool rpool/data\n\tsparse 1\n\tblocksize 16k\n"),
            answering("zfs", "rpool/data/vm-100-disk-0\t1048576\t-\n"),
            ALONE);
    storage.allocate(VM, DiskFormat.RAW, new DiskSize(528 << 10));
    assertThat(called).contains("zfs create -s -b 16k -V 1048576 rpool/data/vm-100-disk-1");
    assertThatThrownBy(() -> storage.allocate(VM, DiskFormat.QCOW2, DiskSize.parse("1G")))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("omit format=qcow2");
    assertThatThrownBy(() -> storage.path(VolumeId.parse("zz:100/vm-100-disk-0.raw")))
        .isInstanceOf(InvalidInput.class);
  }

  @Test
  void volumesGrowAndNeverShrink() throws Exception {
    Storage lvm =
        BlockStorage.of(
            definition("lvmthin: ll\n\tthinpool data\n\tvgname pve\n"),
            answering("lvs", "  vm-100-disk-0:1073741824:data:\n"),
            ALONE);
    VolumeId disk = VolumeId.parse("ll:vm-100-disk-0");
    lvm.grow(disk, DiskSize.parse("2G"), true);
    assertThat(called).contains("lvextend --size 2147483648b pve/vm-100-disk-0");
    called.clear();
    assertThat(lvm.grow(disk, DiskSize.parse("1M"), false).size()).isEqualTo(DiskSize.parse("1G"));
    assertThat(called).noneMatch(line -> line.startsWith("lvextend"));
    Storage zfs =
        BlockStorage.of(
            definition("zfspool: zz\n\tpool rpool/data\n"),
            answering("zfs", "rpool/data/vm-100-disk-0\t1048576\t-\n"),
            ALONE);
    zfs.grow(VolumeId.parse("zz:vm-100-disk-0"), new DiskSize((2 << 20) + 1), false);
    assertThat(called).contains("zfs set volsize=3145728 rpool/data/vm-100-disk-0");
    assertThatThrownBy(
            () -> zfs.grow(VolumeId.parse("zz:vm-100-disk-9"), DiskSize.parse("1G"), false))
        .isInstanceOf(IOException.class)
        .hasMessage("'zz:vm-100-disk-9' does not exist");
  }

  @Test
  void whatATypeNeedsIsNamed() {
    assertThatThrownBy(() -> BlockStorage.of(definition("lvm: ll\n"), argv -> "", ALONE))
        .isInstanceOf(InvalidInput.class)
        .hasMessage("storage 'll' has no 'vgname', which type 'lvm' requires");
  }

  @Test
  void mountOptionsAreReadAsTheManualDescribesThem(@TempDir Path directory) throws Exception {
    Path info =
        Files.writeString(
            directory.resolve("mountinfo"), "36 35 0:49 / /mnt/usb rw - ext4 /dev/sdb1 rw\n");
    Mounts mounts =
        new Mounts(
            answering("mount", ""),
            info,
            directory,
            directory.resolve("run"),
            ExpectedMounts.ofHost(Optional.empty()));
    String below = "dir: usb\n\tpath /mnt/usb/vms\n\tis_mountpoint ";
    for (String value : List.of("/mnt/usb", "/mnt/usb/", "off", "false", "0")) {
      mounts.require(definition(below + value + "\n"));
    }
    assertThatThrownBy(() -> mounts.require(definition(below + "/mnt\n")))
        .hasMessageEndingWith("nothing is mounted at '/mnt'");
    assertThatThrownBy(() -> mounts.require(definition(below + "yes\n")))
        .hasMessageEndingWith("nothing is mounted at '/mnt/usb/vms'");
    String path = "\tpath " + directory + "/m\n";
    mounts.require(definition("cifs: office\n\tserver s\n\tshare x\n\tdomain CORP\n" + path));
    mounts.require(definition("cephfs: files\n\tmonhost 10.0.3.1\n\tfuse yes\n" + path));
    assertThat(called.getFirst()).contains(",domain=CORP,");
    assertThat(called.getLast()).startsWith("mount -t fuse.ceph");
  }

  @Test
  void networkDirectoriesAreMountedOnce(@TempDir Path directory) throws Exception {
    Path info = Files.writeString(directory.resolve("mountinfo"), "");
    Path secrets = Files.createDirectories(directory.resolve("priv"));
    Path at = directory.resolve("backup disk");
    StorageDefinition nfs =
        definition(
            "nfs: filer\n\tserver fd00::5\n\texport /vms\n\toptions vers=4.2\n\tpath " + at + "\n");
    Mounts mounts =
        new Mounts(
            answering("mount", ""),
            info,
            secrets,
            directory.resolve("run"),
            ExpectedMounts.ofHost(Optional.empty()));
    mounts.require(nfs);
    assertThat(called).containsExactly("mount -t nfs -o vers=4.2 [fd00::5]:/vms " + at);
    Files.writeString(
        info, "36 35 0:49 / " + at.toString().replace(" ", "\\040") + " rw - nfs4 x rw\n");
    mounts.require(nfs);
    mounts.release(List.of(at.resolve("a directory storage in it")));
    assertThat(mounts.hasObsolete(List.of(at))).isFalse();
    assertThat(mounts.hasObsolete(List.of())).isTrue();
    assertThat(called).hasSize(1);
    mounts.release(List.of());
    mounts.release(List.of());
    assertThat(called).hasSize(2).endsWith("umount " + at);
    called.clear();
    mounts.require(
        definition(
            "cephfs: files\n\tmonhost 10.0.3.1 10.0.3.2\n\tfs-name vms\n\tpath "
                + directory
                + "/c\n"));
    mounts.require(
        definition("cephfs: files\n\tmonhost 10.0.3.1\n\tfuse 1\n\tpath " + directory + "/c\n"));
    assertThat(called)
        .containsExactly(
            "mount -t ceph -o name=admin,secretfile="
                + secrets.resolve("ceph/files.secret")
                + ",mds_namespace=vms 10.0.3.1,10.0.3.2:/ "
                + directory
                + "/c",
            "mount -t fuse.ceph -o ceph.id=admin,ceph.conf="
                + directory.resolve("run/files/ceph.conf")
                + ",ceph.client_mountpoint=/ none "
                + directory
                + "/c");
    assertThat(definition("cifs: office\n\tserver s\n\tshare x\n").directory())
        .isEqualTo(Path.of("/mnt/pve/office"));
    StorageDefinition own = definition("dir: usb\n\tpath " + directory + "\n\tis_mountpoint 1\n");
    assertThatThrownBy(() -> mounts.require(own))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("nothing is mounted at");
    assertThat(own.id()).isEqualTo(new StorageId("usb"));
  }
}
