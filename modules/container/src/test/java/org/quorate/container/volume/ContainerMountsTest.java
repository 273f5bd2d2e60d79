package org.quorate.container.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.blocks.FailingTargets.run;
import static org.quorate.container.volume.VolumeNode.CT;
import static org.quorate.container.volume.VolumeNode.OTHER;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.IdMap;
import org.quorate.containment.container.VolumeRecord;
import org.quorate.containment.container.VolumeRecords;
import org.quorate.containment.container.VolumeRelease;
import org.quorate.linux.process.Program;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.storage.DiskSize;
import org.quorate.storage.NameClaim;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.testing.Suite;

/** Assembles containers' trees from loop devices and directories. */
@Tag(Suite.CONTAINERS)
class ContainerMountsTest {
  private VolumeNode node;

  @BeforeEach
  void createNode(@TempDir Path dir) throws IOException {
    node = new VolumeNode(dir);
  }

  @AfterEach
  void nothingIsLeft() throws IOException {
    node.close();
  }

  private MountedTree task(String use, Access access) throws Exception {
    ContainerConfig config = node.config(CT);
    return node.mounts.mount(CT, use, config.idMap(), config.mountPoints(), access, node);
  }

  private static void assertReadOnly(Path directory) {
    assertThatThrownBy(() -> Files.writeString(directory.resolve("new"), ""))
        .hasMessageContaining("Read-only file system");
  }

  @Test
  void anImageIsMountedFromADiskWithLargeSectors() throws Exception {
    String disk = node.path("disk").toString();
    run("truncate", "--size", "128M", disk);
    String device =
        Program.run(
                List.of("losetup", "--find", "--show", "--sector-size", "4096", disk),
                Duration.ofMinutes(1))
            .output()
            .strip();
    try {
      run("mkfs.ext4", "-q", device);
      run("mount", device, node.path("second").toString());
    } finally {
      run("losetup", "--detach", device); // takes effect at the unmount
    }
    try {
      node.create(CT, "rootfs: second:0.03");
      node.write(CT, "file", "kept");
      assertThat(node.read(CT, "file")).isEqualTo("kept");
    } finally {
      run("umount", "--lazy", node.path("second").toString());
    }
  }

  @Test
  void aTaskFailsIfItsVolumesWereFencedMeanwhile() throws Exception {
    node.create(CT, "rootfs: store:0.03");
    MountedTree tree = task("restore", Access.WRITE);
    Files.writeString(tree.root().resolve("file"), "dropped");

    var outcome =
        new VolumeRelease(node.records)
            .release(CT, VolumeRelease.Mode.FENCING, Duration.ofMinutes(1));

    assertThat(outcome.released()).isTrue();
    assertThatThrownBy(tree::close).hasMessageContaining("was unmounted while");
  }

  @Test
  void aFileSystemOnADeviceThatIsNotLvmIsFrozenForASnapshot() throws Exception {
    node.create(CT, "rootfs: store:0.03");
    Files.writeString(node.mount(CT).resolve("file"), "only in the journal");
    VolumeRecord loop = node.mounts.mounted(CT, "rootfs").orElseThrow();
    node.records.write(
        new VolumeRecords.Name(CT, MountUse.ROOT, "rootfs"),
        new VolumeRecord(
            VolumeRecord.Kind.DEVICE,
            loop.volume(),
            loop.mount(),
            loop.namespace(),
            true,
            "",
            loop.device()));

    node.mounts.freeze(CT);
    try {
      assertThat(Ext4.read(loop.device().orElseThrow().path()).orElseThrow().dirty()).isFalse();
    } finally {
      node.mounts.thaw(CT);
      node.records.write(new VolumeRecords.Name(CT, MountUse.ROOT, "rootfs"), loop);
    }
  }

  @Test
  void eachPathIsMountedBeforeThoseBelowItAndWithItsOptions() throws Exception {
    Path share = Files.createDirectory(node.path("share"));
    Files.writeString(share.resolve("host"), "of the host");
    node.create(
        CT,
        "rootfs: store:0.03",
        "mp0: store:0,mp=/srv/data/inner",
        "mp1: store:0.03,mp=/srv/data,mountoptions=noexec;noatime;discard",
        "mp2: " + share + ",mp=/share,ro=1");

    Path root = node.mount(CT);
    Files.writeString(root.resolve("srv/data/inner/file"), "inner");

    assertThat(node.storages.path(node.volume(CT, "mp0")).resolve("file")).hasContent("inner");
    assertThat(root.resolve("share/host")).hasContent("of the host");
    assertReadOnly(root.resolve("share"));
    assertThat(Files.getAttribute(root.resolve("srv"), "unix:uid")).isEqualTo(100_000);
    assertThat(node.mountTable())
        .filteredOn(line -> line.contains(root + "/srv/data "))
        .singleElement()
        .asString()
        .contains("noexec", "noatime", "discard", "errors=remount-ro");
  }

  @Test
  void aVolumeIsRecordedBeforeItExists() throws Exception {
    List<VolumeId> recorded = new ArrayList<>();
    Volume made =
        node.volumes.allocate(
            new StorageId("store"),
            CT,
            DiskSize.parse("16M"),
            IdMap.UNPRIVILEGED,
            creation ->
                creation.run(id -> {
                  assertThat(node.allocated(CT)).isEmpty();
                  return recorded.add(id);
                }),
            node);

    assertThat(recorded).containsExactly(made.id());
    assertThat(Ext4.read(node.storages.path(made.id())).flatMap(Ext4::mark)).isPresent();
  }

  @ParameterizedTest
  @CsvSource({"/link, true", "/link/below, true", "/link, false", "/link/below, false"})
  void aLinkInThePathOfAMountPointIsNotFollowed(String path, boolean absolute) throws Exception {
    Path outside = Files.createDirectory(node.path("outside"));
    ContainerConfig config = node.create(CT, "rootfs: store:0.03");
    Path root = node.mount(CT);
    Files.createSymbolicLink(root.resolve("link"), absolute ? outside : root.relativize(outside));
    node.create(CT, "rootfs: " + config.get("rootfs").orElseThrow(), "mp0: store:0.03,mp=" + path);

    assertThatThrownBy(() -> node.mount(CT))
        .hasMessageContainingAll("cannot mount mp0", "symbolic link");

    assertThat(outside).isEmptyDirectory();
    assertThat(node.mountTable()).isEmpty();
    assertThat(node.mounts.isMounted(CT)).isFalse();
  }

  @Test
  void aVolumeGetsNoDirectoryWhereTheContainerCouldNotCreateOne() throws Exception {
    Path share = Files.createDirectory(node.path("share"));
    node.create(CT, "rootfs: store:0", "mp0: " + share + ",mp=/share", "mp1: store:0,mp=/share/a");

    assertThatThrownBy(() -> node.mount(CT))
        .hasMessageContainingAll("cannot mount mp1", "'/share/a' does not exist");
    assertThat(share).isEmptyDirectory();

    Files.setAttribute(share, "unix:uid", 101_000);
    assertThat(node.mount(CT).resolve("share/a")).isDirectory();
  }

  @Test
  void deviceNodesOnTheVolumesOfAnUnprivilegedContainerCannotBeOpened() throws Exception {
    node.create(CT, "rootfs: store:0.03", "mp0: store:0.03,mp=/data");
    Path root = node.mount(CT);

    for (Path zero : List.of(root.resolve("zero"), root.resolve("data/zero"))) {
      run("mknod", "-m", "666", zero.toString(), "c", "1", "5");
      assertThatThrownBy(() -> Files.newInputStream(zero).close())
          .isInstanceOf(AccessDeniedException.class);
    }
  }

  @Test
  void theSourceOfABindMountMustNotContainALink() throws Exception {
    Files.createDirectories(node.path("private/below"));
    Path link = Files.createSymbolicLink(node.path("link"), node.path("private"));
    node.create(CT, "rootfs: store:0", "mp0: " + link + "/below,mp=/share");

    assertThatThrownBy(() -> node.mount(CT)).hasMessageContaining("cannot mount mp0");
    assertThat(node.mountTable()).isEmpty();
  }

  @Test
  void noAccountOfTheHostButRootReachesATree() throws Exception {
    node.create(CT, "rootfs: store:0");
    Path root = node.mount(CT);
    Path stored = node.storages.path(node.volume(CT, "rootfs"));

    assertThat(touch(100_000, root.resolve("neighbour"))).isNotZero();
    Files.setPosixFilePermissions(root, PosixFilePermissions.fromString("rwxrwxrwx"));
    assertThat(touch(1000, root.resolve("foreign"))).isNotZero();
    assertThat(touch(1000, stored.resolve("foreign"))).isNotZero();
  }

  private static int touch(int id, Path file) throws Exception {
    return Program.run(
            List.of(
                "setpriv", "--reuid=" + id, "--regid=" + id, "--clear-groups", "touch", "" + file),
            Duration.ofMinutes(1))
        .exitCode();
  }

  @Test
  void anIdMapOfAMountPointStoresOwnersUnshifted() throws Exception {
    node.create(CT, "rootfs: store:0", "mp0: store:0,mp=/data,idmap=passthrough");

    Path root = node.mount(CT);
    Files.setPosixFilePermissions(
        root.resolveSibling(""), PosixFilePermissions.fromString("rwx--x---")); // as for LXC
    assertThat(touch(100_000, root.resolve("data/file"))).isZero();

    Path stored = node.storages.path(node.volume(CT, "mp0")).resolve("file");
    assertThat(Files.getAttribute(stored, "unix:uid")).isEqualTo(0);
  }

  @Test
  void keepattrsTakesTheOwnerAndModeOfTheDirectoryBeneath() throws Exception {
    node.create(CT, "rootfs: store:0", "mp0: store:0.03,mp=/data,keepattrs=1");
    Path beneath = node.storages.path(node.volume(CT, "rootfs")).resolve("data");
    Files.setAttribute(Files.createDirectory(beneath), "unix:uid", 100_033);
    Files.setPosixFilePermissions(beneath, PosixFilePermissions.fromString("rwxr-x---"));

    Path data = node.mount(CT).resolve("data");

    assertThat(Files.getAttribute(data, "unix:uid")).isEqualTo(100_033);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data)))
        .isEqualTo("rwxr-x---");
  }

  @Test
  void settingsWithoutEffectAreReported() throws Exception {
    node.create(CT, "rootfs: store:0,quota=1,acl=0,mountoptions=discard");
    node.mount(CT);

    assertThat(String.join("\n", node.log))
        .contains("'quota' has no effect", "'acl=0' has no effect", "'discard' has no effect");
  }

  @Test
  void anImageIsNeverAttachedTwice() throws Exception {
    node.create(CT, "rootfs: store:0.03");
    node.create(OTHER, "rootfs: " + node.volume(CT, "rootfs"));
    node.mount(CT);

    assertThatThrownBy(() -> node.mount(OTHER))
        .hasMessageContaining("already mounted for CT " + CT);
    assertThatThrownBy(() -> task("backup", Access.READ)).hasMessageContaining("already mounted");
    assertThat(node.records.containers()).containsExactly(CT);
  }

  @Test
  void anImageWithoutAFileSystemIsNamedAndLeavesNothing() throws Exception {
    Volume blank =
        node.storages.allocateForContainer(
            new StorageId("store"), CT, DiskSize.parse("4M"), NameClaim.ANY);
    node.create(CT, "rootfs: store:0.03", "mp0: " + blank.id() + ",mp=/data");

    assertThatThrownBy(() -> node.mount(CT))
        .hasMessageContainingAll("mp0", blank.id().toString(), "no ext4 file system");
    assertThat(node.records.containers()).isEmpty();
    assertThat(run("losetup", "--list")).doesNotContain(node.path("store").toString());
  }

  @Test
  void aTaskReadsAContainerThatHasNeverRun() throws Exception {
    node.create(CT, "rootfs: store:0.03", "mp0: store:0.03,mp=/data");

    try (MountedTree tree = task("backup", Access.READ)) {
      assertThat(tree.root().resolve("data/lost+found")).isDirectory();
      assertReadOnly(tree.root());
      assertReadOnly(tree.root().resolve("data"));
    }
    assertThat(node.mountTable()).isEmpty();
  }

  @Test
  void aLiveViewShowsTheRunningVolumesAndLeavesThemMounted() throws Exception {
    node.create(CT, "rootfs: store:0.03", "mp0: store:0,mp=/data");
    Path root = node.mount(CT);

    try (MountedTree view = task("backup", Access.LIVE)) {
      Files.writeString(root.resolve("data/file"), "new");
      assertThat(view.root().resolve("data/file")).hasContent("new");
      assertReadOnly(view.root());
    }
    assertThat(root.resolve("data/file")).hasContent("new");
    assertThat(root.resolve("lost+found")).isDirectory();
  }

  @Test
  void theMountsOfATaskStayWhileItRuns() throws Exception {
    node.create(CT, "rootfs: store:0.03");
    try (MountedTree tree = task("restore", Access.WRITE)) {
      node.impatient.releaseAbandoned(CT);

      assertThat(tree.root().resolve("lost+found")).isDirectory();
      assertThatThrownBy(() -> node.impatient.requireReleased(CT)).isInstanceOf(Refused.class);
    }
    node.impatient.requireReleased(CT);
  }

  @Test
  void theNextDaemonReleasesTheMountsOfADeadTask() throws Exception {
    ContainerConfig config = node.create(CT, "rootfs: store:0.03");
    MountUse dead = new MountUse(node.wiring.paths, CT, "restore");
    new VolumeAttachment(node.storages, dead, Optional.empty(), _ -> {}, node)
        .mount(config.mountPoints().getFirst(), Access.WRITE);
    assertThat(node.mountTable()).isNotEmpty();

    node.mounts.prepare();

    assertThat(node.mountTable()).isEmpty();
    assertThat(node.records.containers()).isEmpty();
  }

  @Test
  void aCopyKeepsOwnersAndLinksAndFollowsNone() throws Exception {
    Path outside = Files.createDirectory(node.path("outside"));
    Files.writeString(outside.resolve("secret"), "of the host");
    node.create(CT, "rootfs: store:0");
    Path root = node.mount(CT);
    Files.setAttribute(Files.writeString(root.resolve("file"), "data"), "unix:uid", 100_033);
    Files.createLink(root.resolve("same"), root.resolve("file"));
    Files.createSymbolicLink(root.resolve("link"), outside);
    VolumeId source = node.volume(CT, "rootfs");
    StorageId second = new StorageId("second");

    assertThatThrownBy(() ->
            node.volumes.copy(
                source, Optional.empty(), second, OTHER, 0, VolumeNode.UNRECORDED, node))
        .hasMessageContaining("already mounted");
    node.mounts.release(CT);
    Volume made =
        node.volumes.copy(source, Optional.empty(), second, OTHER, 0, VolumeNode.UNRECORDED, node);

    Path copy = node.storages.path(made.id());
    assertThat(Files.getAttribute(copy, "unix:uid")).isEqualTo(100_000);
    assertThat(Files.getAttribute(copy.resolve("file"), "unix:uid")).isEqualTo(100_033);
    assertThat(Files.isSameFile(copy.resolve("file"), copy.resolve("same"))).isTrue();
    assertThat(copy.resolve("link")).isSymbolicLink();
    node.storages.free(made.id());
    assertThat(outside.resolve("secret")).hasContent("of the host");
  }
}
