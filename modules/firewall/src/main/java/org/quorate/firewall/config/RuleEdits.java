package org.quorate.firewall.config;

import java.util.List;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/**
 * Changes rules and security groups. Only the syntax is checked: see {@link RuleResolver#errors}.
 */
public final class RuleEdits {
  private RuleEdits() {}

  /** A position beyond the end appends the rule. */
  public static FirewallFile insert(
      FirewallFile file, RuleList list, int position, RuleEntry rule) {
    List<Line> lines = lines(file, list);
    int before = Math.max(position, 0);
    if (before >= lines.size()) {
      return SectionEdits.append(file, list.type(), list.name(), rule.format());
    }
    LineEdits edits = new LineEdits(file);
    edits.insertBefore(lines.get(before), rule.format());
    return edits.apply();
  }

  /** A rule that is only disabled keeps its text, however malformed it is. */
  public static FirewallFile replace(
      FirewallFile file, RuleList list, int position, RuleEntry rule) {
    Line line = at(file, list, position);
    if (RuleEntry.parse(line).equals(rule)) {
      return file;
    }
    Line disabled = new Line(line.number(), line.withContent("|" + line.content()));
    return LineEdits.replacing(
        file,
        List.of(line),
        RuleEntry.parse(disabled).equals(rule) ? disabled.text() : rule.format());
  }

  /** Puts a rule above the one that is now at {@code before}, or last if there is none. */
  public static FirewallFile move(FirewallFile file, RuleList list, int position, int before) {
    Line moved = at(file, list, position);
    List<Line> lines = lines(file, list);
    LineEdits edits = new LineEdits(file);
    edits.remove(moved);
    if (before < lines.size()) {
      edits.insertBefore(lines.get(Math.max(before, 0)), moved.text());
    } else {
      edits.insertAfter(lines.getLast(), moved.text());
    }
    return edits.apply();
  }

  public static FirewallFile delete(FirewallFile file, RuleList list, int position) {
    return LineEdits.without(file, List.of(at(file, list, position)));
  }

  public static FirewallFile addGroup(FirewallFile file, String name, String comment) {
    return SectionEdits.add(file, Section.Type.GROUP, name, comment);
  }

  /** Leaves the {@link References} to the caller. */
  public static FirewallFile changeGroup(
      FirewallFile file, String name, String newName, String comment) {
    return SectionEdits.change(file, Section.Type.GROUP, name, newName, comment);
  }

  /** Removes its rules too. */
  public static FirewallFile deleteGroup(FirewallFile file, String name) {
    return SectionEdits.delete(file, Section.Type.GROUP, name);
  }

  private static List<Line> lines(FirewallFile file, RuleList list) {
    list.group().ifPresent(name -> SectionEdits.require(file, Section.Type.GROUP, name));
    return file.lines(list);
  }

  private static Line at(FirewallFile file, RuleList list, int position) {
    List<Line> lines = lines(file, list);
    if (position < 0 || position >= lines.size()) {
      throw Refused.missing(
          Message.of(
              "firewall-file.no-rule",
              "no rule at position {position}: it does not exist",
              position));
    }
    return lines.get(position);
  }
}
