package org.quorate.model.io;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;

/** Small files that a power cut leaves whole: as they were, or as they were to become. */
public final class DurableFile {
  private DurableFile() {}

  /** Writes {@code directory/name}, which is on the disk when this returns. */
  public static void write(Path directory, String name, String text) throws IOException {
    Files.createDirectories(directory);
    Path fresh = directory.resolve(name + ".tmp");
    try (FileChannel out =
        FileChannel.open(
            fresh,
            StandardOpenOption.CREATE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        out.write(bytes);
      }
      out.force(true);
    } catch (FileSystemException | ClosedByInterruptException named) {
      throw named;
    } catch (IOException failed) { // a failed write(2) names no file
      throw new IOException(
          "cannot write '%s': %s. Check that its file system has free space"
              .formatted(fresh, failed.getMessage()),
          failed);
    }
    Files.move(
        fresh,
        directory.resolve(name),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    sync(directory);
  }

  /** Has what was written to a file, or done in a directory, on the disk. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
