package org.quorate.guest.stream;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.quorate.model.io.DurableFile;

/** Stores the blocks that arrive for an image. */
interface BlockWriter extends Closeable {
  void write(long offset, ByteBuffer data) throws IOException;

  /** Returns only if all blocks are durable. */
  void confirm() throws IOException;

  /** Writes in place. The descriptor is open before the first write, so it sees every error. */
  static BlockWriter to(Path image) throws IOException {
    FileChannel file = FileChannel.open(image, StandardOpenOption.WRITE);
    return new BlockWriter() {
      @Override
      public void write(long offset, ByteBuffer data) throws IOException {
        for (long at = offset; data.hasRemaining(); ) {
          at += file.write(data, at);
        }
      }

      @Override
      public void confirm() throws IOException {
        file.force(true);
        if (Files.isRegularFile(image)) {
          DurableFile.sync(image.toAbsolutePath().resolveSibling(""));
        }
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }
}
