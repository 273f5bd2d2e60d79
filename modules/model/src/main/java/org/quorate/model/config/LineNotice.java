package org.quorate.model.config;

/**
 * A warning about a line of a configuration file.
 *
 * @param line counted from 1
 * @param reason what is wrong, without a final full stop
 */
public record LineNotice(int line, String reason) {
  /** The same, with the file's name. */
  public FileNotice in(String file) {
    return new FileNotice(file, line, reason);
  }

  @Override
  public String toString() {
    return "line " + line + ": " + reason;
  }
}
