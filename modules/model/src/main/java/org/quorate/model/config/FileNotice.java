package org.quorate.model.config;

import org.quorate.model.NodeName;

/**
 * A warning about a configuration file: something was skipped or had to be guessed.
 *
 * @param file below {@code /etc/pve}, as {@code storage.cfg}; or a node's own file, as {@code
 *     /etc/vzdump.conf} or {@code node1:/etc/vzdump.conf}
 * @param line counted from 1; 0 = the whole file
 * @param reason what is wrong, without a final full stop
 */
public record FileNotice(String file, int line, String reason) {
  /** This notice about a file with an absolute path, as other nodes show it. */
  public FileNotice on(NodeName node) {
    return new FileNotice(node + ":" + file, line, reason);
  }

  @Override
  public String toString() {
    return file + (line > 0 ? " line " + line : "") + ": " + reason;
  }
}
