package org.quorate.lab.cluster;

import static java.nio.file.StandardOpenOption.WRITE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Programs;

/**
 * Controls the wall clock and the database disk of one node's Quorate daemons, through the library
 * in faults.c. This also works while the node is off.
 */
public record PreloadedFaults(LabPaths paths, LabNode node) {
  private static final Duration COMPILE_LIMIT = Duration.ofMinutes(1);
  private static final String SETTINGS = "/var/lib/lab/faults";

  // The offsets in struct settings.
  private static final int CLOCK_OFFSET = 0;
  private static final int DISK = 4;
  private static final int DISK_HITS = 8;

  /** The state of the disk under /var/lib/pve-cluster, in the order of faults.c. */
  public enum Disk {
    HEALTHY,
    /** Each sync takes 2.5 s. */
    SLOW,
    /** No write or sync returns until the disk is healthy again. */
    HUNG,
    /** Each write and sync fails with EIO. */
    FAILING
  }

  /** Builds the library. Daemons of that lab load it from their next start on. */
  public static void install(LabPaths paths) throws IOException {
    Path source = Files.createDirectories(paths.nodePrograms()).resolve("faults.c");
    Programs.extract("node/faults.c", source);
    String library = source.resolveSibling("faults.so").toString();
    var unused =
        Command.of("gcc", "-O2", "-Wall", "-shared", "-fPIC", "-o", library, source.toString())
            .within(COMPILE_LIMIT)
            .check();
  }

  /** Whether that daemon runs, and obeys these settings. */
  public boolean reach(String daemon) {
    NodeShell shell = new NodeShell(paths);
    return shell
        .pid(node, daemon)
        .filter(
            pid -> shell.command(node, "grep", "-q", SETTINGS, "/proc/" + pid + "/maps").run().ok())
        .isPresent();
  }

  /** Steps the daemons' wall clock to that many seconds ahead of the host's. */
  public void setClockOffset(int seconds) {
    write(CLOCK_OFFSET, seconds);
  }

  /** Changes the disk's state. */
  public void setDisk(Disk disk) {
    write(DISK, disk.ordinal());
  }

  /** How many calls the disk has delayed or failed so far. */
  public int diskHits() {
    try {
      return ByteBuffer.wrap(Files.readAllBytes(file()))
          .order(ByteOrder.nativeOrder())
          .getInt(DISK_HITS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void write(int offset, int value) {
    ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES).order(ByteOrder.nativeOrder());
    try (FileChannel settings = FileChannel.open(file(), WRITE)) {
      var unused = settings.write(bytes.putInt(0, value), offset);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path file() {
    return Path.of(paths.disk(node) + SETTINGS);
  }
}
