package org.quorate.corosync.conf;

import java.nio.charset.StandardCharsets;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.config.FileText;

/**
 * A corosync.conf as Corosync reads it (its {@code exec/coroparse.c}): bytes with no meaning beyond
 * ASCII, in lines that end with '\n' or "\r\n". Corosync treats a byte-order mark as part of the
 * first key and fails to start, and cannot read UTF-16 at all.
 */
public final class CorosyncText {
  /** Corosync reads lines into a buffer of 512 bytes, with the line's end and a NUL. */
  static final int LINE_BYTES_MAX = 510;

  private CorosyncText() {}

  /** The file itself where Corosync can read it, else its text in UTF-8. */
  public static byte[] of(byte[] file) {
    return isPlain(file) ? file : FileText.of(file).text().getBytes(StandardCharsets.UTF_8);
  }

  private static boolean isPlain(byte[] file) {
    for (int i = 0; i < file.length; i++) {
      boolean lineBegins = i == 0 || file[i - 1] == '\n';
      boolean loneReturn = file[i] == '\r' && (i + 1 == file.length || file[i + 1] != '\n');
      if (file[i] == 0 || loneReturn || (lineBegins && isMark(file, i))) {
        return false;
      }
    }
    return true;
  }

  private static boolean isMark(byte[] file, int at) {
    return at + 2 < file.length
        && file[at] == (byte) 0xef
        && file[at + 1] == (byte) 0xbb
        && file[at + 2] == (byte) 0xbf;
  }

  /** Refuses a line that Corosync would not take. */
  static void requireLines(byte[] file) {
    int line = 1;
    int bytes = 0;
    for (byte b : of(file)) {
      if (b == '\n') {
        line++;
        bytes = 0;
      } else if (++bytes > LINE_BYTES_MAX) {
        throw new InvalidInput(
            Message.of(
                "corosync.line-too-long",
                "corosync.conf line {line} is longer than {max} bytes: Corosync would refuse the file",
                line,
                LINE_BYTES_MAX));
      }
    }
  }
}
