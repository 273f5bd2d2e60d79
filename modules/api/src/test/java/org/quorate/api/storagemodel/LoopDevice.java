package org.quorate.api.storagemodel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A block device on a sparse file in memory. */
record LoopDevice(Path path) implements AutoCloseable {
  static LoopDevice create(int mebibytes) throws IOException {
    Path file = Files.createTempFile("model", ".device");
    try (java.io.RandomAccessFile sparse = new java.io.RandomAccessFile(file.toFile(), "rw")) {
      sparse.setLength((long) mebibytes << 20);
      return new LoopDevice(Path.of(Host.run("losetup", "--find", "--show", file).strip()));
    } finally {
      Files.delete(file);
    }
  }

  @Override
  public void close() throws IOException {
    Host.run("losetup", "--detach", path);
  }
}
