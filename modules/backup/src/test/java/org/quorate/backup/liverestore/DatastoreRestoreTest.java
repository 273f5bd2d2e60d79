package org.quorate.backup.liverestore;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.backup.liverestore.RestoringNode.MIB;
import static org.quorate.backup.liverestore.RestoringNode.PLAIN;
import static org.quorate.backup.liverestore.RestoringNode.VM;

import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirDeletionStrategy;
import org.quorate.backup.BackupOptions;
import org.quorate.backup.WiredBackups;
import org.quorate.backup.vm.BackupExport;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.DamagedData;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.StartOptions;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.disk.DriveSlot;
import org.quorate.linux.process.Program;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.config.VmConfig;

/** Restores and exports that need no running VM. */
class DatastoreRestoreTest {
  @TempDir(deletionStrategy = TempDirDeletionStrategy.IgnoreFailures.class)
  Path dir;

  private RestoringNode node;

  @BeforeEach
  void aNode() throws Exception {
    node = new RestoringNode(dir);
  }

  @AfterEach
  void close() throws Exception {
    node.close();
  }

  @Test
  void aBackupOfProxmoxVeIsRestoredSparselyToTheMappedStorages() throws Exception {
    node.restore(
        node.backUp(
            PLAIN
                + """
                scsi0: gone:vm-100-disk-1
                tpmstate0: gone:vm-100-disk-2
                restoring: planted
                #qmdump#map:scsi0:drive-scsi0:other:qcow2:
                #qmdump#map:tpmstate0:drive-tpmstate0-backup:store:raw:
                """));
    node.requireRestored();
    assertThat(node.volume("scsi0").toString()).startsWith("other:").endsWith(".qcow2");
    assertThat(node.guests.config(VM).text()).doesNotContain("qmdump");
    assertThat(Files.size(node.wiring.runtime.storages.path(node.volume("scsi0"))))
        .isLessThan(8 * MIB);
  }

  @Test
  void aMissingChunkLeavesTheReplacedVmAsItWas() throws Exception {
    StoredBackup backup = node.backUp(PLAIN);
    node.restore(backup);
    Files.delete(node.chunk(backup, 2));
    assertThatThrownBy(() -> node.restore(backup)).isInstanceOf(DamagedData.class);
    node.requireRestored();
  }

  @Test
  void theExportHasTheContentAndItsHolesAndCannotBeWritten() throws Exception {
    StoredBackup backup = node.backUp(PLAIN);
    try (BackupExport export = BackupExport.start(backup, dir.resolve("nbd"))) {
      String uri = export.uri("virtio0");
      Path chunk = node.chunk(backup, 2);
      Files.move(chunk, dir.resolve("aside"));
      assertThat(tool("qemu-io", "-r", "-f", "raw", "-c", "read 9M 4k", uri))
          .contains("Input/output error");
      assertThat(export.failure()).containsInstanceOf(DamagedData.class);
      Files.move(dir.resolve("aside"), chunk);

      sendGarbage(export.socket());
      node.compare("virtio0", List.of("-f", "raw", uri));
      assertThat(
              tool("qemu-img", "map", "-f", "raw", "--output=json", uri)
                  .lines()
                  .filter(line -> line.contains("\"zero\": true")))
          .singleElement()
          .asString()
          .contains("\"start\": 4194304, \"length\": 4194304");
      assertThat(tool("qemu-io", "-f", "raw", "-c", "write 0 4k", uri)).contains("can't open");
      assertThat(tool("qemu-img", "info", export.uri("scsi9"))).contains("export not available");
    }
    assertThat(dir.resolve("nbd")).doesNotExist();
  }

  /** A valid handshake and read, each time with other bytes changed. The server must hang up. */
  private static void sendGarbage(Path socket) throws IOException {
    Random random = new Random(1);
    for (int round = 0; round < 100; round++) {
      ByteBuffer bytes =
          ByteBuffer.allocate(61)
              .putInt(3)
              .putLong(0x49484156454f5054L)
              .putInt(7)
              .putInt(13)
              .putInt(7)
              .put("virtio0".getBytes(StandardCharsets.UTF_8))
              .putShort((short) 0);
      bytes.putInt(0x25609513).putInt(0).putLong(1).putLong(0).putInt(512).flip();
      bytes.put(random.nextInt(bytes.limit()), (byte) random.nextInt());
      try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
        channel.write(bytes);
        assertThat(Channels.newInputStream(channel.shutdownOutput()).readAllBytes()).isNotEmpty();
      } catch (SocketException reset) {
        assertThat(reset).hasMessageContaining("reset");
      }
    }
  }

  private static String tool(String... argv) throws Exception {
    Program.Result result = Program.run(List.of(argv), Duration.ofMinutes(1));
    return result.output() + result.errors();
  }

  @Test
  void nothingUsesAnUnfinishedDisk() throws Exception {
    node.begin(node.backUp(PLAIN.replace("raw", "qcow2")));
    WiredBackups guests = node.guests;
    Progress log = Progress.SILENT;
    VmId other = new VmId(900_472);
    guests.creation().create(other, Map.of("memory", "16"), log);
    Files.createDirectories(dir.resolve("pve/nodes/node2/qemu-server"));
    Files.writeString(dir.resolve("pve/nodes/a-stray-file"), "");
    StorageId target = new StorageId("other");
    VolumeId disk = node.volume("virtio0");
    VolumeId overlay = requireNonNull(node.live().require(VM).overlays().get("virtio0"));
    skipLock(Map.of("cores", "2", "ide2", "none,media=cdrom"), "lock");
    Path path = node.wiring.runtime.storages.path(disk);
    String before = guests.config(VM).text();
    List<ThrowingCallable> uses =
        List.of(
            () ->
                guests
                    .backups()
                    .take(
                        VM,
                        new BackupOptions(new StorageId("ds"), "", 0),
                        LocalDateTime.of(2027, 1, 1, 0, 0),
                        log),
            () ->
                guests
                    .clones()
                    .clone(
                        VM,
                        new GuestClones.Request(
                            new VmId(900_473),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            true),
                        log),
            () -> guests.snapshots().take(VM, "first", "", log),
            () -> guests.clones().templates().convert(VM, log),
            () -> guests.driver().hibernate(VM, Optional.empty(), log),
            () ->
                guests
                    .disks()
                    .move(VM, "virtio0", target, Optional.empty(), true, Optional.empty(), log),
            () -> guests.disks().resize(VM, "virtio0", "+1M", Optional.empty(), true, log),
            () ->
                guests
                    .disks()
                    .give(
                        new DriveSlot(VM, "virtio0", Optional.empty()),
                        new DriveSlot(other, "virtio0", Optional.empty()),
                        log),
            () -> node.restore(node.datastore.backup(node.datastore.list().getFirst())),
            () -> skipLock(Map.of(), "virtio0"),
            () -> skipLock(Map.of(), "unused0"),
            () -> skipLock(Map.of(), "restoring"),
            () -> skipLock(Map.of("virtio0", disk.toString())),
            () -> skipLock(Map.of("scsi1", overlay.toString())),
            () -> skipLock(Map.of("template", "1")),
            () ->
                guests
                    .changes()
                    .set(
                        other,
                        ConfigChange.set(Map.of("scsi0", "other:0,import-from=" + disk)),
                        log),
            () -> node.wiring.runtime.storages.activate(disk), // pvesm export
            () -> node.wiring.runtime.storages.activate(overlay),
            () -> guests.imports().take(other, path, target, Optional.empty(), log),
            () ->
                guests
                    .changes()
                    .set(
                        other,
                        ConfigChange.set(Map.of("scsi0", "other:0,import-from=" + path)),
                        log),
            () -> {
              guests.configs().write(other, guests.config(other).with("scsi0", disk.toString()));
              guests.driver().start(other, StartOptions.DEFAULT, log);
            });
    for (int i = 0; i < uses.size(); i++) {
      assertThatThrownBy(uses.get(i), "use " + i).hasMessageContaining("qm live-restore status");
    }
    assertThatThrownBy(() -> node.wiring.runtime.storages.free(overlay))
        .hasMessageContaining("in use");
    assertThat(guests.config(VM).text()).isEqualTo(before);
    assertThat(guests.driver().status(VM).lock()).contains("live-restore");
    node.follow();
    node.requireRestored();
  }

  private void skipLock(Map<String, String> set, String... delete) throws Exception {
    node.guests
        .changes()
        .set(
            VM,
            new ConfigChange(set, List.of(delete), List.of(), Optional.empty(), true, true),
            Progress.SILENT);
  }

  @Test
  void theStateCanNeitherBeSetNorBeHalfRemoved() throws Exception {
    node.begin(node.backUp(PLAIN));
    VmConfig config = node.guests.config(VM);
    for (VmConfig edited :
        List.of(
            config.without("restoring"),
            config.with("virtio0", node.volume("virtio0").toString()))) {
      node.guests.configs().write(VM, edited);
      assertThatThrownBy(node::start).hasMessageContaining("no valid entry for 'virtio0'");
    }
    node.guests.configs().write(VM, config);
    node.follow();
    for (String key : List.of("restoring", "virtio0")) {
      assertThatThrownBy(() -> skipLock(Map.of(key, config.get(key).orElseThrow())))
          .isInstanceOf(InvalidInput.class);
    }
    Random random = new Random(2);
    for (int round = 0; round < 1000; round++) {
      StringBuilder text = new StringBuilder(config.get("restoring").orElseThrow());
      text.setCharAt(random.nextInt(text.length()), "=,:/9x- ".charAt(random.nextInt(8)));
      try {
        UnfinishedRestore read =
            UnfinishedRestore.of(Map.of("restoring", text.toString())).orElseThrow();
        assertThat(UnfinishedRestore.of(read.in(config).values())).contains(read);
      } catch (InvalidInput refused) {
        assertThat(refused).message().isNotBlank();
      }
    }
  }

  @Test
  void anAbortKeepsTheReplacedDiskWithItsSnapshot() throws Exception {
    StoredBackup backup = node.backUp(PLAIN.replace("raw", "qcow2"));
    node.restore(backup);
    node.guests.snapshots().take(VM, "first", "", Progress.SILENT);
    VolumeId old = node.volume("virtio0");
    node.begin(backup);
    node.live().abort(VM, Progress.SILENT);
    assertThat(node.volumes()).containsExactly(old);
    assertThat(node.wiring.volumes.allocator.snapshots(old).has("first")).isTrue();
    skipLock(Map.of("virtio0", old.toString()));
    node.recover();
    node.requireRestored();
  }

  @Test
  void theReplacedDiskIsKeptIfTheNewOneIsRemovedAfterItsMerge() throws Exception {
    StoredBackup backup = node.backUp(PLAIN);
    node.restore(backup);
    VolumeId old = node.volume("virtio0");
    node.begin(backup);
    Path fresh = node.wiring.runtime.storages.path(node.volume("virtio0"));
    Progress removing =
        new Progress() {
          @Override
          public void line(String text) {
            if (text.equals("virtio0 is restored")) {
              assertThat(fresh.toFile().delete()).isTrue();
            }
          }

          @Override
          public void warn(String text) {}
        };

    assertThatThrownBy(() -> node.live().follow(VM, removing))
        .hasMessageContaining("was removed during the restore");

    assertThat(node.volumes()).contains(old);
    assertThat(node.guests.config(VM).values()).containsValue(old.toString());
  }

  @Test
  void theBackupIsPinnedUntilTheVmIsDestroyed() throws Exception {
    StoredBackup backup = node.backUp(PLAIN);
    node.begin(backup);
    assertThatThrownBy(() -> node.datastore.remove(backup.id())).isInstanceOf(Refused.class);
    node.guests.driver().destroy(VM, false, false, Progress.SILENT);
    node.recover();
    assertThat(node.volumes()).isEmpty();
    assertThat(node.datastore.pins(backup.id())).isEmpty();
  }
}
