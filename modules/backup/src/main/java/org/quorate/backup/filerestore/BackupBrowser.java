package org.quorate.backup.filerestore;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.quorate.backup.container.stored.StoredTree;
import org.quorate.backup.filerestore.BackupFiles.Entry;
import org.quorate.backup.scratch.ScratchSpace;
import org.quorate.blocks.compression.Compression;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.StoredBackup;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.process.HostProbe;

/** Lists and extracts the files of guests' backups. Paths come from {@link FilePaths#decode}. */
public final class BackupBrowser implements AutoCloseable {
  /** A list is one JSON answer in the daemon's small heap. */
  private static final int MAX_ROWS = 25_000;

  private static final int MAX_LIST_BYTES = 4 << 20;

  /** Each may hold chunks, paths and a zip archive's directory in memory. */
  private static final int MAX_REQUESTS = 4;

  private static final Duration QUEUE_LIMIT = Duration.ofSeconds(30);
  private static final Duration RECEIVER_LIMIT = Duration.ofMinutes(5);

  /** What a download will be; only a single file has a known length. */
  public record Extract(String name, String contentType, OptionalLong length) {}

  private interface Work<T> {
    T on(BackupFiles files, Entry entry) throws IOException;
  }

  private final Storages storages;
  private final Appliances appliances;
  private final Semaphore requests = new Semaphore(MAX_REQUESTS, true);

  public BackupBrowser(GuestSettings settings, Storages storages, ScratchSpace scratch) {
    this.storages = storages;
    appliances = new Appliances(scratch, HostProbe.of(settings.qemu()));
  }

  /** A directory's entries by name, or the one row of anything else. */
  public List<FileRow> list(VolumeId volume, String path) throws IOException, InterruptedException {
    return with(
        volume, path, (files, entry) -> entry.isLeaf() ? List.of(entry.row()) : rows(files, path));
  }

  private static List<FileRow> rows(BackupFiles files, String path) throws IOException {
    List<Entry> entries =
        files
            .list(path, MAX_ROWS)
            .filter(all ->
                all.stream().mapToLong(entry -> entry.path().length()).sum() <= MAX_LIST_BYTES)
            .orElseThrow(() ->
                new Refused(
                    Message.of(
                        "file-restore.list-limit",
                        "'{path}' has too many entries to be listed: download it, or name a file in it",
                        FilePaths.shown(path))));
    return entries.stream().sorted(Comparator.comparing(Entry::path)).map(Entry::row).toList();
  }

  /** Refuses what {@link #write} cannot extract. */
  public Extract describe(VolumeId volume, String path, boolean tar)
      throws IOException, InterruptedException {
    return with(volume, path, (_, entry) -> extract(entry, tar));
  }

  private static Extract extract(Entry entry, boolean tar) {
    String name = entry.path().equals("/") ? "root" : FilePaths.shown(FilePaths.name(entry.path()));
    return switch (entry.type()) {
      case Entry.FILE ->
          new Extract(name, "application/octet-stream", OptionalLong.of(entry.size()));
      case Entry.DIRECTORY ->
          new Extract(
              name + (tar ? ".tar.zst" : ".zip"),
              tar ? "application/zstd" : "application/zip",
              OptionalLong.empty());
      default ->
          throw new Refused(
              Message.of(
                  "file-restore.not-downloadable",
                  "'{path}' is not a regular file or a directory: choose one of those in a file system",
                  FilePaths.shown(entry.path())));
    };
  }

  /**
   * Writes a file's content, or a directory as zip or tar.zst. After a failure an archive has no
   * valid end.
   *
   * @param expected from {@link #describe}; the receiver relies on its length
   */
  public void write(
      VolumeId volume, String path, boolean tar, Extract expected, OutputStream target)
      throws IOException, InterruptedException {
    try (WatchedOutput out = new WatchedOutput(target, RECEIVER_LIMIT)) {
      var unused =
          with(
              volume,
              path,
              (files, entry) -> {
                if (!extract(entry, tar).equals(expected)) {
                  throw Guestfish.invalidAnswer();
                }
                write(files, entry, tar, out);
                return entry;
              });
    }
  }

  private static void write(BackupFiles files, Entry entry, boolean tar, WatchedOutput out)
      throws IOException {
    if (entry.isLeaf()) {
      files.copy(entry, out);
    } else if (tar) {
      try (Compression compressed = new Compression("zstd", out)) {
        out.onStall(compressed::close);
        files.tar(entry.path(), compressed);
        compressed.finish();
      }
    } else {
      ZipArchive.write(files, entry.path(), out);
    }
  }

  private <T> T with(VolumeId volume, String path, Work<T> work)
      throws IOException, InterruptedException {
    if (volume.backupId().isEmpty() || volume.isHostBackup()) {
      throw Refused.parameter(
          "volume",
          Message.of(
              "file-restore.no-datastore",
              "file restore requires a guest's backup in a datastore: restore '{volume}' as a whole instead",
              volume));
    }
    StoredBackup backup = storages.datastores().backup(volume).orElseThrow();
    var stillReadable = backup.requireKey(); // a kept appliance must not outlive its key
    if (!requests.tryAcquire(QUEUE_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
      throw new Refused(
          Message.of(
              "file-restore.request-limit",
              "this node is serving {limit} other file restores, which is the limit: try again later, or use another node",
              MAX_REQUESTS));
    }
    try (BackupFiles files =
        backup.id().type().equals(BackupId.VM)
            ? VmBackupFiles.open(appliances, backup)
            : new ContainerBackupFiles(StoredTree.open(backup))) {
      return work.on(
          files,
          files
              .find(path)
              .orElseThrow(() ->
                  new Refused(
                      Message.of(
                          "file-restore.missing",
                          "'{path}' does not exist in backup '{volume}': list its parent directory. Symbolic links are not followed",
                          FilePaths.shown(path),
                          volume))));
    } finally {
      requests.release();
    }
  }

  /** Ends the appliances. */
  @Override
  public void close() {
    appliances.endAll();
  }
}
