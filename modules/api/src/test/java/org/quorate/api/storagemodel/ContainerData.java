package org.quorate.api.storagemodel;

import static org.awaitility.Awaitility.await;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/**
 * The content of a container's volume: its file {@code /data}, followed by zeros. An image of 16
 * MiB counts as a disk of 1 MiB and grows like one. Images are read with debugfs(8).
 */
final class ContainerData {
  /** The size of a new image in GiB. */
  static final String GIB = "0.015625";

  private static final int MIB = 1 << 20;
  private static final int OVERHEAD_BYTES = 15 * MIB;
  private static final int MAGIC_OFFSET = 1080;
  private static final String FILE = "data";

  /** The root of an unprivileged container; a backup cannot read the files of the host's. */
  private static final int OWNER = 100_000;

  private ContainerData() {}

  /** No write of a VM produces this pair of bytes. */
  static boolean isImage(byte[] image) {
    return image.length > OVERHEAD_BYTES
        && image[MAGIC_OFFSET] == 0x53
        && image[MAGIC_OFFSET + 1] == (byte) 0xef;
  }

  static byte[] ofDirectory(Path directory) throws IOException {
    return padded(directory.resolve(FILE), MIB);
  }

  /** Fails for a damaged file system. */
  static byte[] ofImage(byte[] image) throws IOException {
    Path scratch = Files.createTempDirectory("data");
    try {
      Path copy = Files.write(scratch.resolve("image"), image);
      Host.run("e2fsck", "-fn", copy);
      Host.run("debugfs", "-R", "dump /" + FILE + " " + scratch.resolve(FILE), copy);
      return padded(scratch.resolve(FILE), image.length - OVERHEAD_BYTES);
    } finally {
      Host.deleteTree(scratch);
    }
  }

  private static byte[] padded(Path file, int length) throws IOException {
    return Arrays.copyOf(Files.exists(file) ? Files.readAllBytes(file) : new byte[0], length);
  }

  private static byte[] with(byte[] data, Content.Write write) {
    int from = (int) write.offset();
    Arrays.fill(data, from, from + write.length(), (byte) write.pattern());
    return data;
  }

  static byte[] ofMounted(Path mountPoint, Path volume) throws IOException {
    return padded(
        mountPoint.resolve(FILE),
        Files.isDirectory(volume) ? MIB : (int) Files.size(volume) - OVERHEAD_BYTES);
  }

  static void writeMounted(Path mountPoint, Path volume, Content.Write write) throws IOException {
    store(mountPoint.resolve(FILE), with(ofMounted(mountPoint, volume), write));
  }

  static void writeDirectory(Path directory, Content.Write write) throws IOException {
    store(directory.resolve(FILE), with(ofDirectory(directory), write));
  }

  private static void store(Path file, byte[] data) throws IOException {
    Files.write(file, data);
    Host.run("chown", OWNER + ":" + OWNER, file);
    Host.run("sync", "-f", file);
  }

  static void writeImage(Path image, Content.Write write) throws IOException {
    Path scratch = Files.createTempDirectory("data");
    try {
      Host.run("mount", "-o", "loop", image, scratch);
      try (Closeable mounted = () -> unmount(scratch)) {
        writeMounted(scratch, image, write);
      }
    } finally {
      Files.delete(scratch);
    }
  }

  /** A process that another thread is just starting may briefly have the written file open. */
  private static void unmount(Path mountPoint) {
    await()
        .ignoreExceptions()
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .untilAsserted(() -> Host.run("umount", mountPoint));
  }
}
