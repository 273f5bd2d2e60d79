package org.quorate.firewall.edit;

import java.util.Map;
import java.util.Optional;
import org.quorate.firewall.config.RuleEntry;
import org.quorate.firewall.config.RuleInspector;
import org.quorate.firewall.config.RuleOption;
import org.quorate.model.Message;

/**
 * A rule as clients see it, without its position. A valid rule has only the keys of Proxmox VE,
 * because Ansible compares all.
 *
 * @param unparsed the words of a malformed line that are no option
 * @param line in the file; only for a rule with errors
 * @param errors by parameter
 */
public record RuleSettings(
    String type,
    String action,
    boolean enable,
    Optional<String> macro,
    Optional<String> iface,
    Optional<String> source,
    Optional<String> dest,
    Optional<String> proto,
    Optional<String> dport,
    Optional<String> sport,
    Optional<String> icmpType,
    Optional<String> log,
    Optional<String> comment,
    Optional<Integer> ipversion,
    String digest,
    Optional<String> unparsed,
    Optional<Integer> line,
    Optional<Map<String, Message>> errors) {
  static RuleSettings of(RuleEntry rule, int line, RuleInspector inspector, String digest) {
    Optional<Map<String, Message>> errors =
        Optional.of(inspector.errors(rule)).filter(found -> !found.isEmpty());
    return new RuleSettings(
        rule.type(),
        rule.action(),
        rule.enabled(),
        RowValues.text(rule.macro()),
        RowValues.text(rule.get(RuleOption.IFACE)),
        RowValues.text(rule.get(RuleOption.SOURCE)),
        RowValues.text(rule.get(RuleOption.DEST)),
        RowValues.text(rule.get(RuleOption.PROTO)),
        RowValues.text(rule.get(RuleOption.DPORT)),
        RowValues.text(rule.get(RuleOption.SPORT)),
        RowValues.text(rule.get(RuleOption.ICMP_TYPE)),
        RowValues.text(rule.get(RuleOption.LOG)),
        RowValues.text(rule.comment()),
        inspector.family(rule).map(RowValues::version),
        digest,
        RowValues.text(rule.unparsed()),
        errors.map(_ -> line),
        errors);
  }
}
