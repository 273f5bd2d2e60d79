package org.quorate.storage.mount;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.storage.node.Storages;

class ExpectedMountsTest {
  private static final StorageId USB = new StorageId("usb");

  @TempDir Path root;
  private Path disk;

  @BeforeEach
  void mountDisk() throws IOException {
    disk = Files.createDirectory(root.resolve("my-disk"));
    Files.createDirectory(root.resolve("pve"));
    mount(disk, "zfs");
    define("dir", disk.resolve("below"));
  }

  private void mount(Path point, String type) throws IOException {
    Files.writeString(
        root.resolve("mountinfo"), "36 35 0:49 / %s rw - %s x rw\n".formatted(point, type));
  }

  private void unmount() throws IOException {
    mount(Path.of("/"), "ext4");
  }

  private void define(String type, Path path) throws IOException {
    String content = type.equals("datastore") ? "backup" : "backup,images";
    Files.writeString(
        root.resolve("pve/storage.cfg"),
        "%s: usb\n\tpath %s\n\tcontent %s\n".formatted(type, path, content));
  }

  /** A daemon that has just started. */
  private Storages node() {
    return new Storages(
        root.resolve("pve/storage.cfg"),
        new NodeName("node1"),
        new ExpectedMounts(root.resolve("mountinfo"), root, Optional.of(root.resolve("state"))));
  }

  private void use() throws IOException {
    node().prepare(node().definition(USB));
    assertThat(node().stored(USB)).isNotNull();
  }

  private void isRefused(String reason) {
    assertThatThrownBy(() -> node().stored(USB)).hasMessageContaining(reason);
    assertThatThrownBy(() -> node().space(node().definition(USB))).hasMessageContaining(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"dir", "btrfs", "datastore"})
  void aStorageIsInactiveWithoutTheMountOnWhichItWasSeen(String type) throws IOException {
    define(type, disk.resolve("below"));
    use();
    unmount();
    isRefused("was mounted at '" + disk + "' is gone");
    mount(disk, "ext4");
    use();
  }

  @Test
  void aBindMountIsGoneIfItWasMadeBeforeItsSourceWasMounted() throws IOException {
    String mounts = "35 1 8:1 / / rw - ext4 x rw\n36 35 %s " + disk + " rw - ext4 x rw\n";
    Files.writeString(root.resolve("mountinfo"), mounts.formatted("0:49 /store"));
    use();
    Files.writeString(root.resolve("mountinfo"), mounts.formatted("8:1 /tank/store"));
    isRefused("was mounted at '" + disk + "' is gone");
    node().forgetMounts(node().definition(USB));
    use();
  }

  @Test
  void aDeclaredMountIsExpectedBeforeTheFirstUse() throws IOException {
    unmount();
    Path fstab = Files.writeString(root.resolve("fstab"), "LABEL=a " + disk + "/ xfs noauto\n");
    isRefused(fstab.toString());
    Files.delete(fstab);
    String name = disk.toString().substring(1).replace("-", "\\x2d").replace('/', '-') + ".mount";
    Files.createFile(Files.createDirectories(root.resolve("systemd/system")).resolve(name));
    isRefused(name);
    assertThatThrownBy(this::use).hasMessageContaining(name);
    assertThat(disk).isEmptyDirectory();
  }

  @Test
  void aLinkLeadsToTheMount() throws IOException {
    define("dir", Files.createSymbolicLink(root.resolve("link"), Path.of("my-disk")).resolve("a"));
    use();
    unmount();
    isRefused(disk + "' is gone");
  }

  @Test
  void anAutomounterOrADeeperMountSuffices() throws IOException {
    use();
    mount(root, "autofs");
    use();
    mount(disk.resolve("below"), "ext4");
    use();
  }

  @Test
  void aMissingDiskForBackupsLeavesTheImagesUsable() throws IOException {
    mount(disk.resolve("below/dump"), "ext4");
    use();
    unmount();
    assertThatThrownBy(() -> node().stored(USB)).hasMessageContaining("dump' is gone");
    assertThat(node().list(USB)).isEmpty();
  }

  @Test
  void movedDataIsUsedOnRequestOrAsANewStorage() throws IOException {
    use();
    unmount();
    isRefused("pvesm init usb --force 1");
    node().forgetMounts(node().definition(USB));
    use();

    mount(disk, "ext4");
    use();
    unmount();
    Files.delete(root.resolve("pve/storage.cfg"));
    assertThat(node().mayHaveObsoleteMounts()).isTrue();
    node().release();
    define("dir", disk.resolve("below"));
    use();
  }

  @Test
  void aDumpDirectoryNeedsItsMountUntilItsLineIsDeleted() throws IOException {
    assertThat(node().dumpDirectory(disk)).isNotNull();
    unmount();
    Path record = root.resolve("state/storage-mounts");
    assertThatThrownBy(() -> node().dumpDirectory(disk))
        .hasMessageStartingWith("dumpdir: ")
        .hasMessageContaining(record.toString());
    Files.writeString(record, "");
    assertThat(node().dumpDirectory(disk)).isNotNull();
  }
}
