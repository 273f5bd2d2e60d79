package org.quorate.firewall.log;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** A file of lines and its predecessor. No file stays open, so others may move or delete them. */
final class RotatedLog {
  private final Path current;
  private final Path previous;
  private final int fileBytes;

  RotatedLog(Path current, int fileBytes) {
    this.current = current;
    this.fileBytes = fileBytes;
    previous = current.resolveSibling(current.getFileName() + ".1");
  }

  /** Appends all lines or none. */
  synchronized void append(List<String> lines) throws IOException {
    ByteBuffer text = StandardCharsets.UTF_8.encode(String.join("\n", lines) + "\n");
    if (!Files.exists(current)) {
      Files.createDirectories(current.getParent());
    } else if (Files.size(current) + text.remaining() > fileBytes) {
      Files.move(current, previous, StandardCopyOption.ATOMIC_MOVE);
    }
    try (FileChannel file =
        FileChannel.open(
            current,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")))) {
      long size = file.size();
      file.position(size);
      try {
        // After a crash, one guest's line must not continue another's.
        ByteBuffer last = ByteBuffer.allocate(1);
        if (size > 0 && file.read(last, size - 1) == 1 && last.get(0) != '\n') {
          file.write(ByteBuffer.wrap(new byte[] {'\n'}));
        }
        while (text.hasRemaining()) {
          file.write(text);
        }
      } catch (IOException full) {
        file.truncate(size);
        throw full;
      }
    }
  }

  /** Oldest first. Of a larger file, which another program has written, only the end is read. */
  synchronized void read(Consumer<String> lines) throws IOException {
    for (Path path : List.of(previous, current)) {
      try (FileChannel file = FileChannel.open(path);
          BufferedReader reader =
              new BufferedReader(
                  new InputStreamReader(Channels.newInputStream(file), StandardCharsets.UTF_8))) {
        if (file.size() > fileBytes) {
          file.position(file.size() - fileBytes);
          var unused = reader.readLine();
        }
        for (String line = reader.readLine(); line != null; line = reader.readLine()) {
          lines.accept(line);
        }
      } catch (NoSuchFileException absent) {
        // Nothing was logged or rotated yet.
      }
    }
  }
}
