package org.quorate.firewall.edit;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.firewall.config.RuleEntry;
import org.quorate.firewall.config.RuleOption;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.Flag;

/**
 * The fields of a rule that a request sets or deletes.
 *
 * @param parameters by the names of the REST API; others are skipped
 */
public record RuleChange(Map<String, String> parameters, List<String> deleted) {
  private static final List<String> OPTIONAL =
      Stream.concat(
              Stream.of("enable", "macro", "comment", "unparsed"),
              Stream.of(RuleOption.values()).map(RuleOption::key))
          .toList();

  public RuleChange {
    for (String name : deleted) {
      if (!OPTIONAL.contains(name)) {
        throw Refused.parameter(
            "delete",
            Message.of(
                "firewall.edit.not-deletable",
                "'{name}' cannot be deleted from a rule: use {names}",
                Quoted.of(name),
                OPTIONAL));
      }
    }
  }

  /** As in Proxmox VE, a new rule is disabled unless the request enables it. */
  RuleEntry newRule() {
    return applyTo(new RuleEntry(false, "", "", "", Map.of(), "", ""));
  }

  RuleEntry applyTo(RuleEntry rule) {
    Map<RuleOption, String> options = new EnumMap<>(RuleOption.class);
    for (RuleOption option : RuleOption.values()) {
      options.put(option, value(option.key(), rule.get(option)).strip().replaceAll(", +", ","));
    }
    // The unparsed words may be a misspelled condition, so only a whole new rule replaces them.
    boolean whole = parameters.containsKey("type") && parameters.containsKey("action");
    return new RuleEntry(
        value("enable", Flag.text(rule.enabled())).matches("[1-9][0-9]*"),
        value("type", rule.type()),
        value("action", rule.action()),
        value("macro", rule.macro()),
        options,
        value("comment", rule.comment()),
        whole ? "" : value("unparsed", rule.unparsed()));
  }

  private String value(String name, String old) {
    return parameters.getOrDefault(name, deleted.contains(name) ? "" : old);
  }
}
