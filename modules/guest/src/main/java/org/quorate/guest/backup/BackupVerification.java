package org.quorate.guest.backup;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.model.InvalidInput;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;
import org.quorate.storage.DiskSize;
import org.quorate.storage.QcowHeader;
import org.quorate.storage.archive.BackupArchive;

/** The checks that a backup has to pass, both before a restore and on request. */
public final class BackupVerification {
  private BackupVerification() {}

  /**
   * Reads the whole archive. Takes time in proportion to its size.
   *
   * @throws InvalidInput when it is damaged or is not a backup
   */
  public static BackupArchive.Verification verify(Path archive, Progress progress)
      throws IOException {
    BackupArchive.Verification result =
        BackupArchive.verify(archive, reporting("verifying", progress));
    requireValidDisks(archive);
    return result;
  }

  /** Checks only the structure of the archive and the headers of its disks. */
  static void requireValidDisks(Path archive) throws IOException {
    for (BackupArchive.Entry entry : BackupArchive.entries(archive)) {
      if (entry.disk().isPresent()) {
        var valid = diskSize(archive, entry);
      }
    }
  }

  /** The virtual size of a disk, which must not refer to another file. */
  static DiskSize diskSize(Path archive, BackupArchive.Entry disk) throws IOException {
    String name = "'" + archive + "': '" + disk.name() + "'";
    QcowHeader header =
        QcowHeader.parse(BackupArchive.start(archive, disk, QcowHeader.LENGTH))
            .orElseThrow(() -> new InvalidInput(name + " is corrupt: it is not a qcow2 image"));
    header.requireAlone(name);
    return new DiskSize(header.virtualBytes());
  }

  /** Logs the progress of reading each entry. */
  static Function<BackupArchive.Entry, IntConsumer> reporting(String activity, Progress progress) {
    return entry -> DiskCopy.percent(activity + " " + Quoted.of(entry.name()), progress);
  }
}
