package org.quorate.firewall.config;

import java.util.Map;
import java.util.Optional;
import org.quorate.firewall.rules.Family;
import org.quorate.model.Message;

/** Judges many rules of one list, and reads their file's names only once. */
public final class RuleInspector {
  private final RuleReader reader;

  RuleInspector(RuleReader reader) {
    this.reader = reader;
  }

  /** See {@link RuleResolver#errors}. */
  public Map<String, Message> errors(RuleEntry rule) {
    return reader.errors(rule);
  }

  /** The only IP version that the rule matches; empty if it has both or is invalid. */
  public Optional<Family> family(RuleEntry rule) {
    return reader.family(rule);
  }
}
