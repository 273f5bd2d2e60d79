package org.quorate.storage.directory;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.config.FileText;

/** Reads the notes beside a backup, which people also edit by hand. */
final class BackupNotes {
  /** Every list of a storage holds the notes of all its backups. */
  private static final int MAX_BYTES = 64 << 10;

  private BackupNotes() {}

  /** The notes, or their beginning; empty if the file is missing or unreadable. */
  static String read(Path file) {
    if (!Files.isRegularFile(file)) {
      return "";
    }
    try (InputStream in = Files.newInputStream(file)) {
      return decoded(in.readNBytes(MAX_BYTES + 1));
    } catch (IOException unreadable) {
      return ""; // the backup is still listed; see problem()
    }
  }

  private static String decoded(byte[] read) {
    int length = Math.min(read.length, MAX_BYTES);
    // A UTF-8 character that the limit cuts is left out whole.
    while (length < read.length && length > MAX_BYTES - 3 && (read[length] & 0xc0) == 0x80) {
      length--;
    }
    byte[] bytes = Arrays.copyOf(read, length);
    String text = new String(bytes, StandardCharsets.UTF_8);
    boolean plain =
        Arrays.equals(text.getBytes(StandardCharsets.UTF_8), bytes)
            && text.chars().noneMatch(c -> c == 0 || c == 0xfeff);
    return plain ? text : FileText.of(bytes).text();
  }

  /** Why {@link #read} does not return all of the notes. */
  static Optional<Message> problem(Path file) {
    if (Files.notExists(file)) {
      return Optional.empty();
    } else if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      return Optional.of(
          Message.of(
              "storage.notes-unreadable",
              "these notes are not shown: they are not a readable file"));
    }
    return file.toFile().length() > MAX_BYTES
        ? Optional.of(
            Message.of(
                "storage.notes-truncated",
                "only the first {size} KiB of these notes are shown: shorten them",
                MAX_BYTES >> 10))
        : Optional.empty();
  }
}
