package org.quorate.firewall.config;

import org.quorate.firewall.rules.Origin;
import org.quorate.model.Message;

/** What is wrong with a line. */
public record FileProblem(Severity severity, Origin origin, Message message) {
  /** An error makes the file invalid; a notice names a line that has no effect. */
  public enum Severity {
    ERROR,
    NOTICE
  }

  public boolean isError() {
    return severity == Severity.ERROR;
  }

  /** The message after the file and line. */
  public Message located() {
    return Message.of(
        "firewall-file.located",
        "{file}, line {line}: {problem}",
        origin.file(),
        origin.line(),
        message);
  }
}
