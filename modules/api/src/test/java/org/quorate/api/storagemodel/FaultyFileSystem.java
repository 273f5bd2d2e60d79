package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * An ext4 on a loop device whose sparse file is stored on a dedicated tmpfs. While that tmpfs is
 * full, writes to unused blocks are accepted by the page cache and fail on write-back, as on a
 * failing disk or a full thin pool. Needs root.
 */
final class FaultyFileSystem implements AutoCloseable {
  /** One block group, so that all fixed metadata is at the start. */
  private static final String SIZE = "128M";

  /** That metadata is allocated beforehand: only writes of data are to fail. */
  private static final String METADATA = "168K";

  private static final String FEATURES = "-O^has_journal,^resize_inode,^flex_bg";

  private final Path backing;
  private final Path mountPoint;

  /** The loop device's largest request in KiB, saved while writes fail. */
  private String usualRequestKib = "";

  FaultyFileSystem(Path mountPoint) throws IOException {
    this.mountPoint = Files.createDirectories(mountPoint);
    backing = Files.createDirectories(Path.of(mountPoint + "-device"));
    Host.run("mount", "-t", "tmpfs", "-o", "size=" + SIZE, "tmpfs", backing);
    Path image = backing.resolve("image");
    Host.run("mkfs.ext4", "-q", "-b4096", "-m0", "-N512", FEATURES, image, SIZE);
    Host.run("mount", "-t", "ext4", "-o", "loop,noinit_itable,errors=continue", image, mountPoint);
  }

  void fill(int freeKib) throws IOException {
    Host.run("sync", "-f", mountPoint);
    long bytes = Files.getFileStore(mountPoint).getUsableSpace() - freeKib * 1024L;
    // The filler's own extent tree may not fit; then the file system is full, too.
    var unused = Host.attempt("fallocate", "-l", bytes, mountPoint.resolve("filler"));
  }

  void failWrites(int afterKib) throws IOException {
    Host.run("sync", "-f", mountPoint);
    Host.run("fstrim", mountPoint);
    // The loop driver of Linux 6.18 reports a short write as complete. One page cannot be short.
    usualRequestKib = Files.readString(requestLimit());
    Files.writeString(requestLimit(), "4");
    Host.run("fallocate", "-l", METADATA, backing.resolve("image"));
    long bytes = Files.getFileStore(backing).getUsableSpace() - afterKib * 1024L;
    resize(Long.toString(Files.getFileStore(backing).getTotalSpace() - bytes));
  }

  void heal() throws IOException {
    if (!Files.deleteIfExists(mountPoint.resolve("filler"))) {
      resize(SIZE);
      Files.writeString(requestLimit(), usualRequestKib);
      // Reports, and so clears, the errors of the fault.
      var unused = Host.attempt("sync", "-f", mountPoint);
    }
  }

  private Path requestLimit() throws IOException {
    Path device = Path.of(Files.getFileStore(mountPoint).name()).getFileName();
    return Path.of("/sys/block/" + device + "/queue/max_sectors_kb");
  }

  private void resize(String size) throws IOException {
    Host.run("mount", "-o", "remount,size=" + size, backing);
  }

  /** Lazily, because the threads of a killed daemon keep their files open. */
  @Override
  public void close() throws IOException {
    Host.run("umount", "--lazy", mountPoint, backing);
  }
}
