package org.quorate.firewall.edit;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.quorate.firewall.config.FirewallFile;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.config.RuleEdits;
import org.quorate.firewall.config.RuleEntry;
import org.quorate.firewall.config.RuleInspector;
import org.quorate.firewall.config.RuleList;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;

/** The rules of a file or a security group. */
public record RuleEditor(FirewallStore store) {
  /** A row of a list of rules. */
  public record FirewallRule(int pos, @JsonUnwrapped RuleSettings settings) {}

  /** A rule that is read alone. Its position is a string, which the Terraform provider requires. */
  public record SingleFirewallRule(String pos, @JsonUnwrapped RuleSettings settings) {}

  public List<FirewallRule> list(FirewallPath path, RuleList list) throws IOException {
    FirewallFile file = store.read(path);
    List<RuleEntry> rules = rules(file, list);
    List<Integer> lines = file.ruleLines(list);
    RuleInspector inspector = store.resolver().inspector(file, list);
    String digest = EditRequest.digestOf(rules);
    return IntStream.range(0, rules.size())
        .mapToObj(i ->
            new FirewallRule(i, RuleSettings.of(rules.get(i), lines.get(i), inspector, digest)))
        .toList();
  }

  public SingleFirewallRule read(FirewallPath path, RuleList list, int position)
      throws IOException {
    return new SingleFirewallRule(
        Integer.toString(position), at(list(path, list), position).settings());
  }

  /** A position beyond the end appends the rule. */
  public void insert(EditRequest request, RuleList list, int position, RuleChange change) {
    store.change(
        request,
        file -> {
          request.requireUnchanged(rules(file, list));
          RuleEntry rule = change.newRule();
          requireNone(store.resolver().errors(file, list, rule));
          return List.of(RuleEdits.insert(file, list, position, rule));
        });
  }

  /** A rule that ends up disabled may keep the errors that it has. */
  public void update(EditRequest request, RuleList list, int position, RuleChange change) {
    store.change(
        request,
        file -> {
          RuleEntry old = unchanged(request, file, list, position);
          RuleEntry rule = change.applyTo(old);
          RuleInspector inspector = store.resolver().inspector(file, list);
          Map<String, Message> errors = new HashMap<>(inspector.errors(rule));
          if (!rule.enabled()) {
            inspector.errors(old).forEach(errors::remove);
          }
          requireNone(errors);
          return List.of(RuleEdits.replace(file, list, position, rule));
        });
  }

  /** See {@link RuleEdits#move}. */
  public void move(EditRequest request, RuleList list, int position, int before) {
    store.edit(
        request,
        file -> {
          unchanged(request, file, list, position);
          return RuleEdits.move(file, list, position, before);
        });
  }

  public void delete(EditRequest request, RuleList list, int position) {
    store.edit(
        request,
        file -> {
          unchanged(request, file, list, position);
          return RuleEdits.delete(file, list, position);
        });
  }

  private static RuleEntry unchanged(
      EditRequest request, FirewallFile file, RuleList list, int position) {
    List<RuleEntry> rules = rules(file, list);
    request.requireUnchanged(rules);
    return at(rules, position);
  }

  private static List<RuleEntry> rules(FirewallFile file, RuleList list) {
    return list.group()
        .map(name -> SecurityGroupEditor.require(file, name).rules())
        .orElseGet(() -> file.rules(list));
  }

  private static <T> T at(List<T> rules, int position) {
    if (position >= rules.size()) {
      throw ObjectKind.FIREWALL_RULE.missing(position);
    }
    return rules.get(position);
  }

  private static void requireNone(Map<String, Message> errors) {
    if (!errors.isEmpty()) {
      throw Refused.ofParameters(errors);
    }
  }
}
