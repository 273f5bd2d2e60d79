package org.quorate.datastore.format;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.quorate.model.Message;

/** Opens stored files. A FIFO would block its reader, and a link could lead to a host's file. */
public final class RegularFile {
  private RegularFile() {}

  public static void require(Path file) throws IOException {
    if (!Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
        .isRegularFile()) {
      throw new DamagedData(Message.of("datastore.irregular-file", "it is not a regular file"));
    }
  }

  static FileChannel open(Path file) throws IOException {
    require(file);
    return FileChannel.open(file, StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS);
  }
}
