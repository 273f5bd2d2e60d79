package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Action;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Direction;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.FilterRule;
import org.quorate.firewall.rules.LogLevel;
import org.quorate.firewall.rules.Origin;
import org.quorate.firewall.rules.Service;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * Resolves a list of rules.
 *
 * @param groups by their names in lower case; absent within a group, where none may be used
 */
record RuleReader(FirewallFile file, Names names, Optional<Map<String, List<FilterRule>>> groups) {
  /** For one list with its groups, which could otherwise multiply to millions of rules. */
  static final int RULES_MAX = 10_000;

  private static final Pattern GUEST_DEVICE = Pattern.compile("net(0|[1-9][0-9]{0,2})");

  /** The kernel's names have at most 15 characters. */
  private static final Pattern HOST_DEVICE =
      Pattern.compile("\\w[\\w.:-]{0,14}|\\w[\\w.:-]{0,13}\\+");

  /** The enabled rules, with each group's rules in its place. */
  List<FilterRule> read(List<Line> lines, Problems problems) {
    List<FilterRule> rules = new ArrayList<>();
    int count = 0;
    for (Line line : lines) {
      RuleEntry entry = RuleEntry.parse(line);
      RuleFields fields = new RuleFields(entry);
      List<FilterRule> found = resolve(fields, file.origin(line));
      report(fields, line, problems);
      if (!entry.enabled() || found.isEmpty()) {
        continue;
      }
      count += found.size();
      if (count > RULES_MAX) {
        problems.error(
            line,
            Message.of(
                "firewall-file.too-many-rules",
                "there are more than {max} rules, including those of groups: combine addresses in"
                    + " IP sets",
                RULES_MAX));
        break;
      }
      if (entry.isGroup()) {
        found.forEach(rule ->
            onDevice(rule, entry.get(RuleOption.IFACE))
                .filter(this::applies)
                .ifPresent(rules::add));
      } else if (!applies(found.getFirst())) {
        problems.notice(line, forwardInGuest());
      } else if (RuleFamilies.of(entry, found.getFirst()).isEmpty()) {
        problems.notice(line, RuleFamilies.contradiction());
      } else {
        rules.addAll(found);
      }
    }
    return List.copyOf(rules);
  }

  /** Includes the reasons for which a well-formed rule can never match. */
  Map<String, Message> errors(RuleEntry entry) {
    RuleFields fields = new RuleFields(entry);
    single(fields)
        .ifPresent(rule -> {
          if (!applies(rule)) {
            fields.reject("type", forwardInGuest());
          } else if (RuleFamilies.of(entry, rule).isEmpty()) {
            fields.reject(
                fields.has(RuleOption.DEST) ? "dest" : "source", RuleFamilies.contradiction());
          }
        });
    return fields.errors();
  }

  Optional<Family> family(RuleEntry entry) {
    return single(new RuleFields(entry))
        .map(rule -> RuleFamilies.of(entry, rule))
        .filter(families -> families.size() == 1)
        .map(families -> families.iterator().next());
  }

  private Optional<FilterRule> single(RuleFields fields) {
    List<FilterRule> rules = resolve(fields, file.origin(new Line(0, "")));
    return fields.entry().isGroup() ? Optional.empty() : rules.stream().findFirst();
  }

  private static void report(RuleFields fields, Line line, Problems problems) {
    if (fields.errors().isEmpty()) {
      return;
    }
    Message all =
        Message.joined(
            "; ",
            fields.errors().entrySet().stream()
                .map(error -> error.getValue().about(error.getKey()))
                .toList());
    if (fields.entry().enabled()) {
      problems.error(line, all);
    } else {
      problems.notice(
          line,
          Message.of(
              "firewall-file.disabled-rule", "the disabled rule is invalid: {problem}", all));
    }
  }

  /** The rule, or the rules of its group; empty if the fields have errors afterwards. */
  private List<FilterRule> resolve(RuleFields fields, Origin origin) {
    RuleEntry entry = fields.entry();
    if (!RuleEntry.TYPES.contains(entry.type())) {
      fields.reject("type", Words.notOneOf(entry.type(), RuleEntry.TYPES));
      return List.of();
    }
    if (!entry.unparsed().isEmpty()) {
      fields.reject(
          "options",
          Message.of(
              "firewall-file.rule-options",
              "cannot read '{value}': each of {options} may occur once, with a value without"
                  + " spaces",
              Quoted.of(entry.unparsed()),
              Stream.of(RuleOption.values()).map(RuleOption::flag).toList()));
    }
    Optional<String> device = fields.read(RuleOption.IFACE, this::device);
    LogLevel log = fields.read(RuleOption.LOG, RuleReader::level).orElse(LogLevel.NOLOG);
    if (entry.isGroup()) {
      return group(fields, log);
    }
    String action = Words.upper(entry.action());
    if (!FirewallOption.ACTIONS.contains(action)) {
      fields.reject("action", Words.notOneOf(entry.action(), FirewallOption.ACTIONS));
    }
    Optional<AddressSet> source = fields.read(RuleOption.SOURCE, names::addresses);
    Optional<AddressSet> destination = fields.read(RuleOption.DEST, names::addresses);
    List<Service> services = RuleServices.of(fields);
    return fields.errors().isEmpty()
        ? List.of(
            new FilterRule(
                Direction.valueOf(Words.upper(entry.type())),
                Action.valueOf(action),
                device,
                source,
                destination,
                services,
                log,
                origin))
        : List.of();
  }

  private List<FilterRule> group(RuleFields fields, LogLevel log) {
    RuleEntry entry = fields.entry();
    if (groups.isEmpty()) {
      fields.reject(
          "type",
          Message.of(
              "firewall-file.nested-group", "a security group cannot contain another group"));
      return List.of();
    }
    for (RuleOption option : entry.options().keySet()) {
      if (option != RuleOption.IFACE && (option != RuleOption.LOG || log != LogLevel.NOLOG)) {
        fields.reject(option.key(), onlyInterface());
      }
    }
    if (!entry.macro().isEmpty()) {
      fields.reject("macro", onlyInterface());
    }
    List<FilterRule> rules = groups.get().get(Words.lower(entry.action()));
    if (rules == null) {
      fields.reject("action", Names.missing(NameKind.GROUP, entry.action()));
      return List.of();
    }
    return fields.errors().isEmpty() ? rules : List.of();
  }

  /** A group's rule, limited to the interface of the GROUP line; empty if it names another. */
  private static Optional<FilterRule> onDevice(FilterRule rule, String device) {
    String own = rule.device().orElse("+");
    if (device.isEmpty() || covers(device, own)) {
      return Optional.of(rule);
    }
    return covers(own, device)
        ? Optional.of(
            new FilterRule(
                rule.direction(),
                rule.action(),
                Optional.of(device),
                rule.source(),
                rule.destination(),
                rule.services(),
                rule.log(),
                rule.origin()))
        : Optional.empty();
  }

  private static boolean covers(String pattern, String device) {
    return pattern.endsWith("+")
        ? device.startsWith(pattern.substring(0, pattern.length() - 1))
        : pattern.equals(device);
  }

  private boolean applies(FilterRule rule) {
    return !isGuest()
        || (rule.direction() != Direction.FORWARD
            && rule.device().map(device -> GUEST_DEVICE.matcher(device).matches()).orElse(true));
  }

  private boolean isGuest() {
    return file.path().kind() == FileKind.GUEST;
  }

  private String device(String text) {
    if (!(isGuest() ? GUEST_DEVICE : HOST_DEVICE).matcher(text).matches()) {
      throw new InvalidInput(
          Message.of(
              "firewall-file.interface",
              "'{value}' is not an interface name such as {example}",
              Quoted.of(text),
              isGuest() ? "net0" : "vmbr0"));
    }
    return text;
  }

  private static LogLevel level(String text) {
    if (!FirewallOption.LEVELS.contains(Words.lower(text))) {
      throw new InvalidInput(Words.notOneOf(text, FirewallOption.LEVELS));
    }
    return LogLevel.valueOf(Words.upper(text));
  }

  private static Message onlyInterface() {
    return Message.of(
        "firewall-file.group-option",
        "a GROUP rule takes only an interface: set this in the group's rules");
  }

  private static Message forwardInGuest() {
    return Message.of(
        "firewall-file.guest-forward", "FORWARD rules have no effect for a guest: use IN or OUT");
  }
}
