package org.quorate.firewall.node;

import org.quorate.firewall.config.FileProblem;
import org.quorate.model.Message;

/**
 * A difference between the files and what a node enforces.
 *
 * @param subject a file below {@code /etc/pve}; empty for the node as a whole
 * @param line from 1; 0 for none
 * @param text without the file and line
 */
public record FirewallProblem(Kind kind, String subject, int line, Message text) {
  /** The most serious first. */
  public enum Kind {
    /** The kernel has not taken the rules. */
    NOT_LOADED,
    /** The file is invalid, and no valid version of it is known. */
    NEVER_VALID,
    /** A running guest has a device with {@code firewall=1} that is on no Linux bridge. */
    UNFILTERED,
    /** The files, or a guest's network device, cannot be read. */
    UNREADABLE,
    /** The file is invalid, and its last valid version applies. */
    INVALID,
    /** The last valid version, or the ruleset for the next boot, could not be written. */
    NOT_SAVED,
    /** The connection table is nearly full. */
    CONNTRACK,
    NO_EFFECT
  }

  static FirewallProblem ofNode(Kind kind, Message text) {
    return new FirewallProblem(kind, "", 0, text);
  }

  static FirewallProblem of(Kind kind, FileProblem problem) {
    return new FirewallProblem(
        kind, problem.origin().file(), problem.origin().line(), problem.message());
  }

  /** The text, after the file and line. */
  public Message located() {
    if (subject.isEmpty()) {
      return text;
    }
    return line == 0
        ? text.about("/etc/pve/" + subject)
        : Message.of(
            "firewall.node.line", "/etc/pve/{file}, line {line}: {problem}", subject, line, text);
  }
}
