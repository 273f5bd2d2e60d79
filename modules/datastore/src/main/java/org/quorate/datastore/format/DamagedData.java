package org.quorate.datastore.format;

import java.nio.file.Path;
import org.quorate.model.Message;
import org.quorate.model.io.ExplainedIOException;

/** Stored data is missing or fails a check. Other I/O errors say nothing about the data. */
public final class DamagedData extends ExplainedIOException {
  private static final long serialVersionUID = 1L;

  public DamagedData(Message message) {
    super(message);
  }

  /** The same failure, with the file in which it was found. */
  public DamagedData in(Path file) {
    return new DamagedData(
        Message.of("datastore.damaged", "'{file}' is damaged: {cause}", file, message()));
  }

  public static DamagedData missing(Path file) {
    return new DamagedData(Message.of("datastore.missing-file", "'{file}' is missing", file));
  }

  public static DamagedData checksum() {
    return new DamagedData(
        Message.of("datastore.wrong-checksum", "its content does not match its checksum"));
  }

  public static DamagedData length() {
    return new DamagedData(Message.of("datastore.wrong-length", "it has the wrong length"));
  }

  public static DamagedData format() {
    return new DamagedData(Message.of("datastore.unknown-format", "its format is unknown"));
  }
}
