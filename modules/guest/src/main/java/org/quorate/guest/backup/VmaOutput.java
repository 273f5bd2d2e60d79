package org.quorate.guest.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.function.IntConsumer;
import org.quorate.guest.BackupOptions;
import org.quorate.guest.blocks.LocalExports;
import org.quorate.guest.blocks.NbdClient;
import org.quorate.guest.blocks.SendRateLimiter;
import org.quorate.guest.compression.Compression;
import org.quorate.guest.volume.DiskCopy;
import org.quorate.model.Progress;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.Volume;
import org.quorate.storage.archive.BackupArchive;
import org.quorate.storage.directory.PartialFile;
import org.quorate.storage.vma.VmaDevice;
import org.quorate.storage.vma.VmaHeader;
import org.quorate.storage.vma.VmaWriter;

/**
 * Writes an archive that Proxmox VE restores. The disks are read from QEMU, one after the other.
 *
 * @param firewall the guest's firewall rules, which are archived if the file exists
 */
record VmaOutput(
    PartialFile file, long createdSeconds, Path firewall, BackupOptions options, Progress progress)
    implements BackupOutput {
  /** Of one request to QEMU; a multiple of a cluster. */
  private static final int READ_BYTES = 2 << 20;

  private static final int PERCENT = 100;

  @Override
  public void write(String config, List<Source> disks) throws IOException, InterruptedException {
    VmaHeader header = header(config, disks);
    String compressor = options.files().compressor();
    if (compressor.isEmpty()) {
      write(header, disks, file.out());
      return;
    }
    try (Compression compressed = new Compression(compressor, file.out())) {
      write(header, disks, compressed);
      compressed.finish();
    }
  }

  private VmaHeader header(String config, List<Source> disks)
      throws IOException, InterruptedException {
    List<VmaDevice> devices = new ArrayList<>();
    Map<String, Volume> volumes = new LinkedHashMap<>();
    for (Source disk : disks) {
      String name = VmaConfig.deviceName(disk.key());
      devices.add(new VmaDevice(devices.size() + 1, name, disk.blocks().size(disk.node())));
      volumes.put(disk.key(), disk.volume());
    }
    SequencedMap<String, byte[]> files = new LinkedHashMap<>();
    files.put(BackupArchive.CONFIG, VmaConfig.file(config, volumes));
    try {
      files.put(VmaBackup.FIREWALL, ReadLimit.DEFAULT.readBytes(firewall));
    } catch (NoSuchFileException none) {
      // Most guests have no rules.
    }
    return new VmaHeader(UUID.randomUUID(), createdSeconds, files, devices);
  }

  private void write(VmaHeader header, List<Source> disks, OutputStream out)
      throws IOException, InterruptedException {
    VmaWriter writer = new VmaWriter(header, out);
    for (int index = 0; index < disks.size(); index++) {
      Source disk = disks.get(index);
      try (LocalExports exports = LocalExports.start(disk.blocks());
          NbdClient content = exports.open(disk.node(), false)) {
        copy(content, header.devices().get(index), writer, DiskCopy.percent(disk.key(), progress));
      } catch (IOException failed) {
        throw new IOException("cannot back up " + disk.key() + ": " + failed.getMessage(), failed);
      }
    }
    writer.finish();
  }

  private void copy(NbdClient content, VmaDevice device, VmaWriter writer, IntConsumer percent)
      throws IOException, InterruptedException {
    SendRateLimiter rate = new SendRateLimiter(options.bytesPerSecond(), System.nanoTime());
    byte[] buffer = new byte[READ_BYTES];
    for (long offset = 0; offset < device.bytes(); offset += READ_BYTES) {
      int length = (int) Math.min(READ_BYTES, device.bytes() - offset);
      boolean data = content.read(offset, buffer, length);
      Arrays.fill(buffer, length, READ_BYTES, (byte) 0);
      for (int at = 0; at < length; at += VmaDevice.CLUSTER_BYTES) {
        if (data) {
          writer.cluster(device, buffer, at);
        } else {
          writer.zeroCluster(device);
        }
      }
      if (data && options.bytesPerSecond() > 0) {
        Thread.sleep(Duration.ofNanos(rate.pause(length, System.nanoTime())));
      }
      percent.accept((int) ((offset + length) * PERCENT / device.bytes()));
    }
  }

  @Override
  public void finish() throws IOException {
    file.sync();
  }
}
