package org.quorate.model.config;

/**
 * A warning about a configuration file: something was skipped or had to be guessed.
 *
 * @param file below {@code /etc/pve}, as {@code storage.cfg}
 * @param line counted from 1; 0 = the whole file
 * @param reason what is wrong, without a final full stop
 */
public record FileNotice(String file, int line, String reason) {
  @Override
  public String toString() {
    return file + (line > 0 ? " line " + line : "") + ": " + reason;
  }
}
