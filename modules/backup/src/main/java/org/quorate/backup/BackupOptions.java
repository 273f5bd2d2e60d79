package org.quorate.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.guest.StartOptions;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Progress;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.storage.directory.DirectoryFiles;
import org.quorate.storage.node.Storages;

/**
 * The options of a backup.
 *
 * @param compression {@code zstd} or {@code zlib}; empty for none
 * @param bytesPerSecond the bandwidth limit; 0 for none
 * @param dumpDirectory where the archive goes instead of the storage
 * @param restart present if the guest was shut down for this backup
 * @param fullRead whether to read everything, and to reset the guest's change tracking
 */
public record BackupOptions(
    StorageId storage,
    String compression,
    long bytesPerSecond,
    FileBackupOptions files,
    Optional<Path> dumpDirectory,
    PointInTime pointInTime,
    ArchiveFormat format,
    Optional<Restart> restart,
    boolean fullRead) {
  /** Starts the guest while the backup has locked its configuration. */
  @FunctionalInterface
  public interface Restart {
    /**
     * @param beforeRun as {@link StartOptions#beforeRun}
     * @return false if the start failed or is no longer wanted
     */
    boolean start(Uninterruptible.Action beforeRun) throws IOException, InterruptedException;
  }

  /** Surrounds the step that fixes the state of a running guest that its backup contains. */
  @FunctionalInterface
  public interface PointInTime {
    PointInTime PLAIN = Uninterruptible.Action::run;

    void take(Uninterruptible.Action step) throws IOException, InterruptedException;
  }

  /** For a backup outside a run of vzdump. */
  public BackupOptions(
      StorageId storage,
      String compression,
      long bytesPerSecond,
      FileBackupOptions files,
      Optional<Path> dumpDirectory,
      PointInTime pointInTime,
      ArchiveFormat format,
      Optional<Restart> restart) {
    this(
        storage,
        compression,
        bytesPerSecond,
        files,
        dumpDirectory,
        pointInTime,
        format,
        restart,
        false);
  }

  /** For a backup to a storage, without a hook script. */
  public BackupOptions(
      StorageId storage,
      String compression,
      long bytesPerSecond,
      FileBackupOptions files,
      ArchiveFormat format) {
    this(
        storage,
        compression,
        bytesPerSecond,
        files,
        Optional.empty(),
        PointInTime.PLAIN,
        format,
        Optional.empty());
  }

  /** For the default format. */
  public BackupOptions(
      StorageId storage, String compression, long bytesPerSecond, FileBackupOptions files) {
    this(storage, compression, bytesPerSecond, files, ArchiveFormat.TAR);
  }

  /** For a backup of disks. */
  public BackupOptions(StorageId storage, String compression, long bytesPerSecond) {
    this(storage, compression, bytesPerSecond, FileBackupOptions.DEFAULT);
  }

  /** Does so if a full read is requested, whatever the target. Call with the guest locked. */
  public void resetTracking(Storages storages, VmId vmid, Progress progress) throws IOException {
    if (fullRead) {
      storages.changeTracking().reset(vmid);
      progress.line("change tracking is reset: each datastore and replica reads all data once");
    }
  }

  /** Where the archive goes; only the result knows the path of an archive in a dump directory. */
  public DirectoryFiles target(Storages storages) throws IOException {
    return dumpDirectory.isPresent()
        ? storages.dumpDirectory(dumpDirectory.get())
        : storages.files(storage);
  }
}
