package org.quorate.guest.backup;

import java.io.IOException;
import java.util.List;
import org.quorate.guest.blocks.BlockLayer;
import org.quorate.storage.Volume;

/** Writes a VM's archive in one format. */
sealed interface BackupOutput permits TarOutput, VmaOutput {
  /**
   * A disk as of the backup's point in time.
   *
   * @param key its option, as scsi0
   * @param blocks the QEMU process that has it open
   */
  record Source(String key, Volume volume, BlockLayer blocks, String node) {}

  /** Writes the configuration and the disks. */
  void write(String config, List<Source> disks) throws IOException, InterruptedException;

  /** Completes the file and flushes it, after the disks have been released. */
  void finish() throws IOException;
}
