package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.Refused;

/**
 * A rule as it is written, valid or not. An absent text is empty.
 *
 * @param type {@code in}, {@code out}, {@code forward} or {@code group}
 * @param action for the type {@code group}, the group's name
 * @param unparsed the words that are not an option with its value
 */
public record RuleEntry(
    boolean enabled,
    String type,
    String action,
    String macro,
    Map<RuleOption, String> options,
    String comment,
    String unparsed) {
  static final List<String> TYPES = List.of("in", "out", "forward", "group");

  public RuleEntry {
    type = Words.lower(type);
    Map<RuleOption, String> present = new EnumMap<>(RuleOption.class);
    present.putAll(options);
    present.values().removeIf(String::isEmpty);
    options = Collections.unmodifiableMap(present);
  }

  /** The option's value; empty if the rule does not have it. */
  public String get(RuleOption option) {
    return options.getOrDefault(option, "");
  }

  public boolean isGroup() {
    return type.equals("group");
  }

  static RuleEntry parse(Line line) {
    String content = line.content();
    boolean enabled = !content.startsWith("|");
    List<String> words = Words.split(enabled ? content : content.substring(1));
    String type = words.isEmpty() ? "" : words.getFirst();
    String action = words.size() < 2 ? "" : words.get(1);
    String macro = "";
    if (!type.equalsIgnoreCase("group")) {
      int open = action.indexOf('(');
      if (open > 0 && action.endsWith(")")) {
        macro = action.substring(0, open);
        action = action.substring(open + 1, action.length() - 1);
      }
      action = Words.upper(action);
    }
    Map<RuleOption, String> options = new EnumMap<>(RuleOption.class);
    List<String> unparsed = new ArrayList<>();
    for (int i = 2; i < words.size(); i++) {
      Optional<RuleOption> option = RuleOption.ofFlag(words.get(i));
      if (option.isPresent() && i + 1 < words.size() && !options.containsKey(option.get())) {
        options.put(option.get(), words.get(++i));
      } else {
        unparsed.add(words.get(i));
      }
    }
    return new RuleEntry(
        enabled, type, action, macro, options, line.comment(), String.join(" ", unparsed));
  }

  /** Refuses every text that would be read back as another part of the rule or file. */
  String format() {
    if (enabled && !TYPES.contains(type)) {
      throw Refused.parameter("type", Words.notOneOf(type, TYPES));
    }
    StringBuilder line = new StringBuilder(enabled ? "" : "|");
    line.append(Words.upper(Words.requireWord("type", type))).append(' ');
    Words.requireName("action", action);
    String verdict = isGroup() ? action : Words.upper(action);
    line.append(
        macro.isEmpty() ? verdict : Words.requireName("macro", macro) + "(" + verdict + ")");
    options.forEach((option, value) ->
        line.append(' ')
            .append(option.flag())
            .append(' ')
            .append(Words.requireWord(option.key(), value)));
    for (String word : Words.split(unparsed)) {
      line.append(' ').append(Words.requireWord("action", word));
    }
    return Words.commented(line.toString(), comment);
  }
}
