package org.quorate.model.config;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.Message;

/**
 * Splits a file into lines and detects each line's encoding. A file can mix encodings after text
 * was appended or pasted. A configuration line begins with ASCII, so UTF-16 is recognized by the
 * NUL byte next to its first character.
 */
final class FileLines {
  private static final String MARK = "\ufeff";

  /**
   * One line.
   *
   * @param text without mark and line end
   * @param from where its bytes begin, mark included
   * @param mark bytes of the mark
   * @param to where its line end begins
   * @param end as characters; empty for the last line
   */
  record Line(String text, int from, int mark, int to, String end, LineEncoding encoding) {}

  private final byte[] bytes;

  /** The line feed, or the carriage return in a file that has only these. */
  private final char last;

  private final List<Line> lines = new ArrayList<>();
  private final List<LineNotice> notices = new ArrayList<>();

  FileLines(byte[] bytes) {
    this.bytes = bytes;
    this.last = holds('\n') || !holds('\r') ? '\n' : '\r';
    read();
  }

  /** At least one; the last has no line end. */
  List<Line> lines() {
    return lines;
  }

  /** One notice for each kind, at its first line. */
  List<LineNotice> notices() {
    return notices;
  }

  private boolean holds(char wanted) {
    for (byte b : bytes) {
      if (b == wanted) {
        return true;
      }
    }
    return false;
  }

  private void read() {
    LineEncoding encoding = LineEncoding.UTF_8;
    int firstForeign = 0;
    int foreign = 0;
    boolean unmarked = false;
    int at = 0;
    do {
      boolean wasWide = encoding.wide();
      Optional<LineEncoding> marked = marked(at);
      encoding = marked.orElse(unmarked(at, encoding));
      Line line = line(at, encoding);
      lines.add(line);
      if (line.encoding() == LineEncoding.WINDOWS_1252) {
        firstForeign = foreign++ == 0 ? lines.size() : firstForeign;
      } else if (encoding.wide() && !wasWide && marked.isEmpty() && !unmarked) {
        unmarked = true;
        notices.add(
            new LineNotice(
                lines.size(),
                Message.of(
                    "file.utf-16-part",
                    "from here on the text is UTF-16 without a byte-order mark: save the file as UTF-8")));
      }
      at = line.to() + line.end().length() * encoding.width;
    } while (!lines.getLast().end().isEmpty());
    if (foreign > 0) {
      Message others =
          foreign == 1
              ? Message.EMPTY
              : Message.of("file.more-lines", ", as were {count} more lines below", (foreign - 1));
      notices.add(
          new LineNotice(
              firstForeign,
              Message.of(
                  "file.windows-1252",
                  "this line is not UTF-8 and was read as Windows-1252{others}: save the file as UTF-8",
                  others)));
      notices.sort(Comparator.comparingInt(LineNotice::line));
    }
  }

  private Line line(int from, LineEncoding encoding) {
    int at = from;
    while (encoding.unit(bytes, at) >= 0 && encoding.unit(bytes, at) != last) {
      at += encoding.width;
    }
    boolean ended = encoding.unit(bytes, at) == last;
    int to = ended ? at : bytes.length;
    StringBuilder lineEnd = new StringBuilder(ended ? String.valueOf(last) : "");
    while (ended && to > from && encoding.unit(bytes, to - encoding.width) == '\r') {
      to -= encoding.width;
      lineEnd.insert(0, '\r');
    }
    int mark = markLength(from, encoding);
    int start = from + mark;
    Optional<String> decoded = encoding.decode(bytes, start, to);
    LineEncoding found = decoded.isPresent() ? encoding : LineEncoding.WINDOWS_1252;
    int end = to;
    String text = decoded.or(() -> found.decode(bytes, start, end)).orElseThrow();
    return new Line(text, from, mark, to, lineEnd.toString(), found);
  }

  /** Files that were saved and joined several times have more than one mark. */
  private int markLength(int from, LineEncoding encoding) {
    byte[] mark = encoding.encode(MARK).orElseThrow();
    int at = from;
    while (at + mark.length <= bytes.length
        && Arrays.equals(bytes, at, at + mark.length, mark, 0, mark.length)) {
      at += mark.length;
    }
    return at - from;
  }

  private Optional<LineEncoding> marked(int at) {
    return Stream.of(LineEncoding.UTF_16LE, LineEncoding.UTF_16BE)
        .filter(wide -> markLength(at, wide) > 0)
        .findFirst();
  }

  /** After an 8-bit line, two characters with a NUL are required, since one may be a stray byte. */
  private LineEncoding unmarked(int at, LineEncoding before) {
    for (LineEncoding wide : List.of(LineEncoding.UTF_16LE, LineEncoding.UTF_16BE)) {
      if (ascii(wide, at) && (before == wide || ascii(wide, at + 2))) {
        return wide;
      }
    }
    return before.wide() && !plain(at) && asciiFollows(at, before) ? before : LineEncoding.UTF_8;
  }

  private boolean ascii(LineEncoding wide, int at) {
    int unit = wide.unit(bytes, at);
    return unit > 0 && unit < 0x80;
  }

  /** Whether this is an 8-bit line: text up to a line feed, without half a UTF-16 character. */
  private boolean plain(int from) {
    int at = from;
    while (at < bytes.length && (bytes[at] < 0 || bytes[at] >= ' ' || bytes[at] == '\t')) {
      at++;
    }
    int end = at < bytes.length && bytes[at] == '\r' ? at + 1 : at;
    boolean half = end + 1 < bytes.length && bytes[end + 1] == 0;
    return at > from && (end == bytes.length || bytes[end] == '\n' && !half);
  }

  /** A UTF-16 line that begins with a non-Latin letter still contains ASCII: its line end. */
  private boolean asciiFollows(int from, LineEncoding wide) {
    int at = from;
    while (at < bytes.length && !ascii(wide, at)) {
      at += wide.width;
    }
    return at < bytes.length;
  }
}
