package org.quorate.guest;

import org.quorate.model.StorageId;

/**
 * The options of a backup.
 *
 * @param compression {@code zstd} or {@code zlib}; empty for none
 * @param bytesPerSecond the bandwidth limit; 0 for none
 */
public record BackupOptions(
    StorageId storage,
    String compression,
    long bytesPerSecond,
    FileBackupOptions files,
    ArchiveFormat format) {
  /** For the default format. */
  public BackupOptions(
      StorageId storage, String compression, long bytesPerSecond, FileBackupOptions files) {
    this(storage, compression, bytesPerSecond, files, ArchiveFormat.TAR);
  }

  /** For a backup of disks. */
  public BackupOptions(StorageId storage, String compression, long bytesPerSecond) {
    this(storage, compression, bytesPerSecond, FileBackupOptions.DEFAULT);
  }
}
