package org.quorate.backup.liverestore;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.backup.vm.BackupExport;
import org.quorate.backup.vm.DatastoreBackup;
import org.quorate.blocks.NbdServer;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.StoredBackup;
import org.quorate.datastore.format.ContentDigest;
import org.quorate.datastore.format.DamagedData;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.UnfinishedRestore;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.qemu.RunFiles;

/** Serves the backups that this node's VMs read during their live restores. */
public final class RestoreSources {
  private static final Duration READ_RETRY = Duration.ofSeconds(1);

  /** 128 bits of the digest of the indexes' checksums. */
  private static final int CONTENT_DIGITS = 32;

  private record Served(String id, Path root, BackupExport export) {}

  private final VmConfigStore store;
  private final Storages storages;
  private final RunFiles files;

  /** An entry changes only under its VM's monitor. */
  private final Map<VmId, Served> served = new ConcurrentHashMap<>();

  private final Map<VmId, Object> monitors = new ConcurrentHashMap<>();

  public RestoreSources(VmConfigStore store, Storages storages, RunFiles files) {
    this.store = store;
    this.storages = storages;
    this.files = files;
  }

  /** Equal for a backup and its copies in other datastores. */
  static String content(DatastoreBackup backup) {
    StringBuilder text = new StringBuilder();
    backup
        .indexNames()
        .forEach((key, name) ->
            text.append(key)
                .append(' ')
                .append(backup.stored().file(name).orElseThrow().csum())
                .append(' '));
    return ContentDigest.sha256(StandardCharsets.UTF_8.encode(text.toString()))
        .toString()
        .substring(0, CONTENT_DIGITS);
  }

  DatastoreBackup open(UnfinishedRestore restore) throws IOException {
    DatastoreBackup backup =
        DatastoreBackup.of(storages.datastores().backup(restore.backup()).orElseThrow());
    if (!content(backup).equals(restore.content())) {
      throw new Refused(
          Message.of(
              "live-restore.other-backup",
              "'{backup}' differs from the backup that the restore began with: use a datastore that has a copy of that one",
              restore.backup()));
    }
    return backup;
  }

  /** The backup's copy in another datastore, where its name may differ. */
  VolumeId copyIn(StorageId datastore, UnfinishedRestore restore) throws IOException {
    BackupId id = restore.backup().backupId().orElseThrow();
    try {
      return matching(VolumeId.of(datastore, id), restore);
    } catch (DamagedData | InvalidInput | Refused failure) {
      for (BackupId near : storages.datastores().open(datastore).list(id.type(), id.id())) {
        try {
          if (near.isNear(id) && !near.equals(id)) {
            return matching(VolumeId.of(datastore, near), restore);
          }
        } catch (DamagedData | InvalidInput | Refused another) {
          failure.addSuppressed(another);
        }
      }
      throw failure;
    }
  }

  private VolumeId matching(VolumeId backup, UnfinishedRestore restore) throws IOException {
    var same = open(restore.from(backup, restore.id()));
    return backup;
  }

  /** Serves the backup if the VM's next QEMU will read it. Call with the VM's lock held. */
  public void beforeStart(VmId vmid) throws IOException {
    Optional<UnfinishedRestore> restore = UnfinishedRestore.of(store.require(vmid).values());
    if (restore.isPresent() && restore.get().isCopied()) {
      close(vmid, restore.get().id());
    } else if (restore.isPresent()) {
      serve(vmid, restore.get().id(), open(restore.get()).stored());
    }
  }

  boolean isServed(VmId vmid) {
    return served.containsKey(vmid);
  }

  /** Whether a running VM may read the backup. The socket outlasts a daemon that dies. */
  boolean mayBeRead(VmId vmid) {
    return Files.exists(socket(vmid));
  }

  /** A QEMU that has used an earlier server on the socket reconnects by itself. */
  void serve(VmId vmid, String id, StoredBackup backup) throws IOException {
    synchronized (monitor(vmid)) {
      Served now = served.get(vmid);
      Path root = backup.store().root();
      if ((now != null && now.id().equals(id) && now.root().equals(root))
          || !currentId(vmid).equals(Optional.of(id))) {
        return;
      }
      disconnect(vmid);
      Files.createDirectories(Path.of(files.directory()));
      served.put(
          vmid, new Served(id, root, BackupExport.start(backup, socket(vmid), PatientDisk::new)));
    }
  }

  private Optional<String> currentId(VmId vmid) throws IOException {
    return store
        .read(vmid)
        .flatMap(config -> UnfinishedRestore.of(config.values()))
        .map(UnfinishedRestore::id);
  }

  /** Ends the export, unless it belongs to a later restore of the VM. */
  void close(VmId vmid, String id) throws IOException {
    synchronized (monitor(vmid)) {
      if (currentId(vmid).orElse(id).equals(id)) {
        disconnect(vmid);
        Files.deleteIfExists(socket(vmid));
      }
    }
  }

  /** Leaves the VMs as the daemon's exit does. */
  void disconnectAll() throws IOException {
    for (VmId vmid : served.keySet()) {
      synchronized (monitor(vmid)) {
        disconnect(vmid);
      }
    }
  }

  private void disconnect(VmId vmid) throws IOException {
    Served former = served.remove(vmid);
    if (former != null) {
      former.export().close();
      Files.createFile(socket(vmid)); // for mayBeRead
    }
  }

  private Object monitor(VmId vmid) {
    return monitors.computeIfAbsent(vmid, _ -> new Object());
  }

  private Path socket(VmId vmid) {
    return Path.of(files.backupExport(vmid));
  }

  /** Reads wait for a datastore that is unavailable. A damaged chunk fails like a bad sector. */
  private record PatientDisk(NbdServer.Disk disk) implements NbdServer.Disk {
    @Override
    public long bytes() {
      return disk.bytes();
    }

    @Override
    public NbdServer.Extent extent(long offset) {
      return disk.extent(offset);
    }

    @Override
    public void read(long offset, ByteBuffer into) throws IOException, InterruptedException {
      while (true) {
        try {
          disk.read(offset, into.duplicate());
          into.position(into.limit());
          return;
        } catch (DamagedData lasting) {
          throw lasting;
        } catch (IOException unavailable) {
          Thread.sleep(READ_RETRY);
        }
      }
    }
  }
}
