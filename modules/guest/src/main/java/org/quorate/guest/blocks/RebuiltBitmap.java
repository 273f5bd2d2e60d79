package org.quorate.guest.blocks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.quorate.model.process.Program;
import org.quorate.model.process.Uninterruptible;
import org.quorate.storage.DiskSize;
import org.quorate.storage.VolumeChanges;
import org.quorate.storage.block.ProgramRunner;

/**
 * Rebuilds a dirty bitmap that was lost with its QEMU from the changes that the storage reports.
 * QEMU has no command to set bits, so the changes are replayed on an empty image, whose bitmap is
 * merged.
 *
 * @param node the disk's node, which the guest may write to meanwhile
 * @param scratch the temporary path of that image
 */
public record RebuiltBitmap(BlockLayer blocks, String node, DiskSize size, Path scratch) {
  static final String RECALLED = "recalled";

  /** qemu-io writes less than 2 GiB at once. */
  private static final int PARTS_AT_ONCE = 1024;

  /**
   * Adds the bitmap to the node atomically.
   *
   * @param changed called once QEMU tracks writes; as {@link VolumeChanges#since}
   */
  public void add(String name, Uninterruptible.Work<BitSet> changed)
      throws IOException, InterruptedException {
    tidy();
    try {
      new Bitmaps(blocks).add(node, RECALLED, false);
      write(changed.run());
      blocks.add(
          Map.of(
              "driver",
              "qcow2",
              "node-name",
              RECALLED,
              "read-only",
              true,
              "file",
              Map.of("driver", "file", "filename", scratch.toString())));
      List<Object> both = List.of(RECALLED, Map.of("node", RECALLED, "name", RECALLED));
      blocks.execute("transaction", Bitmaps.merging(node, name, both, false, Bitmaps.GRANULARITY));
    } finally {
      Uninterruptible.run(this::tidy);
    }
  }

  private void write(BitSet parts) throws IOException, InterruptedException {
    String file = scratch.toString();
    long part = VolumeChanges.PART_BYTES;
    ProgramRunner.REAL.run(
        List.of(
            "qemu-img",
            "create",
            "-q",
            "-f",
            "qcow2",
            "-o",
            "cluster_size=" + part,
            file,
            "" + size.bytes()));
    ProgramRunner.REAL.run(
        List.of("qemu-img", "bitmap", "--add", "-g", "" + Bitmaps.GRANULARITY, file, RECALLED));
    StringBuilder commands = new StringBuilder();
    for (int from = parts.nextSetBit(0); from >= 0; ) {
      int to = Math.min(parts.nextClearBit(from), from + PARTS_AT_ONCE);
      commands.append(
          "write -q -z "
              + from * part
              + " "
              + (Math.min(size.bytes(), to * part) - from * part)
              + "\n");
      from = parts.nextSetBit(to);
    }
    Program.Result written =
        Program.of(List.of("qemu-io", "-t", "unsafe", "-f", "qcow2", file))
            .input(commands.toString())
            .endWithDaemon()
            .run(Program.NO_LIMIT);
    if (written.exitCode() != 0) {
      throw new IOException("qemu-io: " + written.errors());
    }
  }

  private void tidy() throws IOException, InterruptedException {
    Bitmaps bitmaps = new Bitmaps(blocks);
    if (bitmaps.of(node, true).contains(RECALLED)) {
      bitmaps.remove(node, RECALLED);
    }
    blocks.remove(RECALLED);
    Files.deleteIfExists(scratch);
  }
}
