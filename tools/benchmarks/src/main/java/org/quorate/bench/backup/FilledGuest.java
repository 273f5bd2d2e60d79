package org.quorate.bench.backup;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.SplittableRandom;
import org.quorate.lab.report.LabFailure;

/** An idle, running VM with a raw disk that is three quarters full of half-compressible data. */
record FilledGuest(MeasuredNode node, int vmid, Path disk) {
  private static final int MIB = 1 << 20;
  private static final int BLOCK = 4096;

  /** Disables interrupts, stops the timer and halts. */
  private static final String BOOT_CODE = "fab030e643e640e640f4ebfd";

  /**
   * @param denseMib beyond this offset, only the first block of each MiB has data, to save space
   */
  static FilledGuest start(MeasuredNode node, int vmid, int mebibytes, int denseMib)
      throws IOException {
    Path disk = node.directory("disks/images/" + vmid).resolve("vm-" + vmid + "-disk-0.raw");
    SplittableRandom random = new SplittableRandom(vmid);
    try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.setLength((long) mebibytes * MIB);
      for (int mib = 0; mib < filled(mebibytes); mib++) {
        file.seek((long) mib * MIB);
        file.write(data(random, mib < denseMib ? MIB : BLOCK));
      }
      file.seek(0);
      file.write(HexFormat.of().parseHex(BOOT_CODE));
      file.seek(510);
      file.writeShort(0x55aa);
    }
    // With writeback, QEMU reads through the page cache, as restic and borg do.
    node.run(
        "qm",
        "create",
        "" + vmid,
        "--memory",
        "64",
        "--vga",
        "none",
        "--tablet",
        "0",
        "--boot",
        "order=virtio0",
        "--virtio0",
        "disks:" + vmid + "/" + disk.getFileName() + ",cache=writeback");
    node.run("qm", "start", "" + vmid);
    return new FilledGuest(node, vmid, disk);
  }

  private static int filled(int mebibytes) {
    return mebibytes / 4 * 3;
  }

  /** The first half of each block is random, the second repeats one word. */
  private static byte[] data(SplittableRandom random, int bytes) {
    ByteBuffer data = ByteBuffer.allocate(bytes);
    for (long word = 0; data.hasRemaining(); data.putLong(word)) {
      if (data.position() % BLOCK < BLOCK / 2) {
        word = random.nextLong();
      }
    }
    return data.array();
  }

  /** Overwrites 1 % of a disk of that size in runs of 1 MiB, through the guest's device. */
  void change(int mebibytes, int round) throws IOException, InterruptedException {
    SplittableRandom random = new SplittableRandom(round);
    Path run = node.directory("changes").resolve("run");
    for (int mib :
        random
            .ints(1, filled(mebibytes))
            .distinct()
            .limit(Math.ceilDiv(mebibytes, 100))
            .toArray()) {
      Files.write(run, data(random, MIB));
      String line =
          "qemu-io -d /machine/peripheral/virtio0/virtio-backend \"write -q -s %s %dM 1M\""
              .formatted(run, mib);
      node.qemu(vmid).execute("human-monitor-command", Map.of("command-line", line));
    }
  }

  MeasuredNode.Cost backUp() throws IOException {
    return node.measure("vzdump", "" + vmid, "--storage", "ds");
  }

  /** Fails unless the backup used its bitmap and found changes. */
  MeasuredNode.Cost backUpChanges() throws IOException {
    MeasuredNode.Cost cost = backUp();
    if (!cost.output().matches("(?s).*incremental: [1-9].*")) {
      throw new LabFailure("The backup was not incremental:\n" + cost.output());
    }
    return cost;
  }
}
