package org.quorate.container.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.blocks.FailingTargets.run;
import static org.quorate.container.volume.VolumeNode.CT;
import static org.quorate.container.volume.VolumeNode.OTHER;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.container.WiredContainers;
import org.quorate.container.config.MountPoint;
import org.quorate.container.edit.CreationRequest;
import org.quorate.container.setup.Credentials;
import org.quorate.container.volume.VolumeNode;
import org.quorate.guest.StartOptions;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.guest.volume.GuestPlacement;
import org.quorate.model.StorageId;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.VolumeId;
import org.quorate.testing.BusyboxTemplate;
import org.quorate.testing.Suite;

/** The commands on volumes, on loop devices. */
@Tag(Suite.CONTAINERS)
class ContainerDisksTest {
  private static final Optional<String> ANY = Optional.empty();
  private static final StorageId SECOND = new StorageId("second");

  private VolumeNode node;

  @BeforeEach
  void createNode(@TempDir Path dir) throws IOException {
    node = new VolumeNode(dir);
  }

  @AfterEach
  void nothingIsLeft() throws IOException {
    node.close();
  }

  private Path image(String key) throws IOException {
    return node.storages.path(node.volume(CT, key));
  }

  /** With a multi-mount protection, each tool waits 11 s. */
  private void formatWithoutProtection() throws Exception {
    run("mkfs.ext4", "-qF", "-b4096", "-Eroot_owner=100000:100000", image("rootfs").toString());
  }

  @Test
  void aStoppedContainersFileSystemGrowsWithItsVolume() throws Exception {
    node.create(CT, "rootfs: store:0.03125");
    node.write(CT, "file", "kept");

    node.disks.resize(CT, "rootfs", "+32M", ANY, false, node);

    assertThat(node.config(CT).get("rootfs").orElseThrow()).endsWith("size=64M");
    assertThat(node.disks.df(CT).getFirst().size()).isGreaterThan(48 << 20);
    assertThat(node.read(CT, "file")).isEqualTo("kept");
  }

  @Test
  void repeatingAnInterruptedResizeCompletesIt() throws Exception {
    node.create(CT, "rootfs: store:0.03125");
    formatWithoutProtection();
    run("truncate", "--size", "64M", image("rootfs").toString());

    node.disks.resize(CT, "rootfs", "64M", ANY, false, node);

    assertThat(node.config(CT).get("rootfs").orElseThrow()).endsWith("size=64M");
    assertThat(node.disks.df(CT).getFirst().size()).isGreaterThan(48 << 20);
  }

  @Test
  void recoveryCompletesAnInterruptedResize() throws Exception {
    node.create(CT, "rootfs: store:0.03125");
    formatWithoutProtection();
    run("truncate", "--size", "64M", image("rootfs").toString());
    Operation record =
        ContainerDisks.RESIZE
            .of(CT + ".1")
            .with("vmid", CT)
            .with("disk", "rootfs")
            .with("volume", node.volume(CT, "rootfs"))
            .with("size", "64M");
    assertThat(node.disks.recoverResize(record, node)).isEqualTo(Outcome.DONE);
    assertThat(node.config(CT).get("rootfs").orElseThrow()).endsWith("size=64M");
    assertThat(node.disks.df(CT).getFirst().size()).isGreaterThan(48 << 20);
  }

  @Test
  void aMoveKeepsTheOptionsAndTheOldVolume() throws Exception {
    node.create(CT, "rootfs: store:0", "mp0: store:0.03125,mp=/data,backup=1");
    node.write(CT, "data/file", "moved");
    VolumeId old = node.volume(CT, "mp0");

    node.move(CT, "mp0", SECOND, false);

    assertThat(node.config(CT).get("mp0").orElseThrow())
        .startsWith("second:")
        .contains("mp=/data", "backup=1", "size=32M");
    assertThat(node.volume(CT, "unused0")).isEqualTo(old);
    assertThat(node.allocated(CT)).contains(old.toString());
    assertThat(node.read(CT, "data/file")).isEqualTo("moved");
  }

  @Test
  void aFailedMoveChangesNothing() throws Exception {
    String before = node.create(CT, "rootfs: store:0").text();
    Files.writeString(image("rootfs").resolve("large"), "x".repeat(4 << 20));
    run("mount", "-t", "tmpfs", "-o", "size=1M", "small", node.path("second").toString());
    try {
      assertThatThrownBy(() -> node.move(CT, "rootfs", SECOND, true))
          .hasMessageContainingAll("cannot copy", "No space left");

      assertThat(node.config(CT).text()).isEqualTo(before);
      assertThat(node.allocated(CT)).containsExactly(node.volume(CT, "rootfs").toString());
      assertThat(image("rootfs").resolve("large")).hasSize(4 << 20);
    } finally {
      run("umount", node.path("second").toString());
    }
  }

  @Test
  void mountLocksTheContainerUntilUnmount() throws Exception {
    node.create(CT, "rootfs: store:0.03125", "mp0: store:0.03125,mp=/data");

    Path root = node.disks.mount(CT, node);

    assertThat(node.config(CT).get("lock")).contains("mounted");
    assertThat(root.resolve("data/lost+found")).isDirectory();
    assertThat(node.disks.df(CT))
        .extracting(one -> one.mount().path())
        .containsExactly("/", "/data");
    assertThatThrownBy(() -> node.disks.fsck(CT, "rootfs", false, node))
        .hasMessageContaining("locked");
    node.disks.unmount(CT);
    assertThat(node.config(CT).get("lock")).isEmpty();
    assertThat(node.mountTable()).isEmpty();
  }

  @Test
  void aFailedMountLeavesNoLock() throws Exception {
    node.create(CT, "rootfs: store:0.03125", "mp0: " + node.path("missing") + ",mp=/data");

    assertThatThrownBy(() -> node.disks.mount(CT, node)).hasMessageContaining("mp0");

    assertThat(node.config(CT).get("lock")).isEmpty();
    assertThat(node.mountTable()).isEmpty();
  }

  @Test
  void volumesThatAreStillMountedAfterAnUnlockAreNotTouched() throws Exception {
    node.create(CT, "rootfs: store:0", "mp0: store:0.03125,mp=/data");
    node.create(OTHER, "rootfs: store:0");
    node.mount(CT);

    assertThatThrownBy(() -> node.disks.fsck(CT, "mp0", true, node))
        .hasMessageContaining("mounted");
    for (boolean delete : List.of(true, false)) {
      assertThatThrownBy(() -> node.move(CT, "mp0", SECOND, delete))
          .hasMessageContaining("mounted");
    }
    assertThatThrownBy(() ->
            node.disks.give(new DriveSlot(CT, "mp0", ANY), new DriveSlot(OTHER, "mp0", ANY), node))
        .hasMessageContaining("mounted");
    assertThat(node.allocated(CT)).hasSize(2);
  }

  @Test
  void fsckRepairsAnImageAndRefusesADirectory() throws Exception {
    node.create(CT, "rootfs: store:0.03125", "mp0: store:0,mp=/data");
    formatWithoutProtection();
    node.write(CT, "file", "kept");
    run("debugfs", "-w", "-R", "set_inode_field /file links_count 7", image("rootfs").toString());

    node.disks.fsck(CT, "rootfs", true, node);

    assertThat(node.log).anyMatch(line -> line.contains("ref count is 7"));
    run("e2fsck", "-fn", image("rootfs").toString());
    assertThatThrownBy(() -> node.disks.fsck(CT, "mp0", true, node))
        .hasMessageContaining("directory");
  }

  @Test
  void fstrimReturnsSpaceToTheStorage() throws Exception {
    node.create(CT, "rootfs: store:0.03125", "mp0: store:0,mp=/data");
    node.write(CT, "large", "x".repeat(8 << 20));
    Files.delete(node.mount(CT).resolve("large"));
    node.mounts.release(CT);
    long before = usedKibibytes();

    node.disks.fstrim(CT, false, node);

    assertThat(usedKibibytes()).isLessThan(before - 7000);
    assertThat(node.log).anyMatch(line -> line.startsWith("/data: skipped"));
  }

  private long usedKibibytes() throws Exception {
    return Long.parseLong(run("du", "-k", image("rootfs").toString()).split("\t", 2)[0]);
  }

  @Test
  void aRunningContainerKeepsItsVolumesAndCannotRedirectANewMount() throws Exception {
    WiredContainers containers = node.containers;
    Path cache = Files.createDirectories(node.path("store/template/cache"));
    Files.copy(BusyboxTemplate.archive(), cache.resolve("busybox.tar.zst"));
    Map<String, String> options = Map.of("rootfs", "store:0.05");
    containers
        .creation()
        .create(
            new CreationRequest(
                CT,
                "store:vztmpl/busybox.tar.zst",
                options,
                Optional.empty(),
                Credentials.NONE,
                false,
                false,
                0),
            GuestPlacement.NONE,
            node);
    containers.driver().start(CT, StartOptions.DEFAULT, node);
    try {
      Path outside = Files.createDirectory(node.path("outside"));
      Files.createSymbolicLink(node.wiring.paths.rootfs(CT).resolve("link"), outside);
      MountPoint redirected = MountPoint.parse("mp0", node.path("second") + ",mp=/link/below");

      assertThatThrownBy(() -> node.mounts.hotplug(CT, node.config(CT), redirected, node))
          .hasMessageContaining("symbolic link");
      assertThat(outside).isEmptyDirectory();
      assertThatThrownBy(() -> node.move(CT, "rootfs", SECOND, true))
          .hasMessageContaining("is running");
      assertThatThrownBy(() -> node.disks.fsck(CT, "rootfs", true, node))
          .hasMessageContaining("is running");
      assertThatThrownBy(() -> node.disks.mount(CT, node)).hasMessageContaining("is running");
      assertThatThrownBy(() -> node.disks.unmount(CT)).hasMessageContaining("is running");
      node.disks.fstrim(CT, true, node);
      assertThat(node.disks.df(CT).getFirst().used()).isPositive();
      assertThat(node.mounts.isMounted(CT)).isTrue();

      // A daemon died between a hotplug and the write of the configuration.
      String plugged = node.path("second") + ",mp=/plugged";
      node.configure(CT, node.config(CT).text() + "\n[pve:pending]\nmp1: " + plugged + "\n");
      assertThat(node.mounts.hotplug(CT, node.config(CT), MountPoint.parse("mp1", plugged), node))
          .isEmpty();
      node.wiring.run.locker.lock(CT).close();
      assertThat(node.config(CT).get("mp1")).contains(plugged);
    } finally {
      containers.removal().destroy(CT, false, true, true, () -> {}, node);
    }
  }
}
