package org.quorate.firewall.config;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/** Reads the fields of one rule and collects their errors, by the names of the REST API. */
final class RuleFields {
  private final RuleEntry entry;
  private final Map<String, Message> errors = new LinkedHashMap<>();

  RuleFields(RuleEntry entry) {
    this.entry = entry;
  }

  RuleEntry entry() {
    return entry;
  }

  boolean has(RuleOption option) {
    return entry.options().containsKey(option);
  }

  /** Empty if the option is absent, or if the parser throws {@link InvalidInput}. */
  <T> Optional<T> read(RuleOption option, Function<String, T> parser) {
    try {
      return has(option) ? Optional.of(parser.apply(entry.get(option))) : Optional.empty();
    } catch (InvalidInput invalid) {
      reject(option.key(), invalid.message());
      return Optional.empty();
    }
  }

  void reject(String field, Message why) {
    errors.putIfAbsent(field, why);
  }

  Map<String, Message> errors() {
    return errors;
  }
}
