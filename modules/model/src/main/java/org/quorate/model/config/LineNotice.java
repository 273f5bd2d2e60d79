package org.quorate.model.config;

/**
 * A warning about a line of a configuration file.
 *
 * @param line counted from 1
 * @param reason what is wrong, without a final full stop
 */
public record LineNotice(int line, String reason) {
  /** The notice about a skipped line of a section file with secrets, which must not quote it. */
  public LineNotice unquoted() {
    return new LineNotice(
        line, "skipped: it is malformed, repeats a section or option, or is outside a section");
  }

  /** The same, with the file's name. */
  public FileNotice in(String file) {
    return new FileNotice(file, line, reason);
  }

  @Override
  public String toString() {
    return "line " + line + ": " + reason;
  }
}
