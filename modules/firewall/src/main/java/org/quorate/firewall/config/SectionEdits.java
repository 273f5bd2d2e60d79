package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.List;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/** The edits that all kinds of section share. */
final class SectionEdits {
  private SectionEdits() {}

  /** Adds a last entry, and the section if it is missing. */
  static FirewallFile append(FirewallFile file, Section.Type type, String name, String entry) {
    List<Section> sections = file.sections(type, name);
    if (sections.isEmpty()) {
      return withSection(file, type, type.header(name) + "\n\n" + entry);
    }
    LineEdits edits = new LineEdits(file);
    edits.insertAfter(sections.getLast().last(), entry);
    return edits.apply();
  }

  static FirewallFile add(FirewallFile file, Section.Type type, String name, String comment) {
    requireNew(file, type, name);
    return withSection(file, type, Words.commented(type.header(name), comment));
  }

  static FirewallFile change(
      FirewallFile file, Section.Type type, String name, String newName, String comment) {
    List<Section> sections = require(file, type, name);
    if (!Words.requireName(parameter(type), newName).equalsIgnoreCase(name)) {
      requireNew(file, type, newName);
    }
    LineEdits edits = new LineEdits(file);
    for (Section section : sections) {
      edits.replace(section.header(), section.header().withContent(type.header(newName)));
    }
    edits.replace(sections.getFirst().header(), Words.commented(type.header(newName), comment));
    return edits.apply();
  }

  /** Comment lines stay. The blank line that {@link #add} puts above a header goes. */
  static FirewallFile delete(FirewallFile file, Section.Type type, String name) {
    String[] text = file.text().split("\n", -1);
    List<Line> removed = new ArrayList<>();
    for (Section section : require(file, type, name)) {
      int above = section.header().number() - 1;
      if (above > 0 && text[above - 1].isEmpty()) {
        removed.add(new Line(above, ""));
      }
      removed.add(section.header());
      removed.addAll(section.entries());
    }
    return LineEdits.without(file, removed);
  }

  static List<Section> require(FirewallFile file, Section.Type type, String name) {
    List<Section> sections = file.sections(type, name);
    if (sections.isEmpty()) {
      throw Refused.missing(
          Names.missing(type == Section.Type.GROUP ? NameKind.GROUP : NameKind.IPSET, name));
    }
    return sections;
  }

  private static void requireNew(FirewallFile file, Section.Type type, String name) {
    if (!file.sections(type, Words.requireName(parameter(type), name)).isEmpty()) {
      throw Refused.parameter(
          parameter(type),
          type == Section.Type.GROUP
              ? Message.of(
                  "firewall-file.group-exists", "security group '{name}' already exists", name)
              : Message.of("firewall-file.set-exists", "IPSet '{name}' already exists", name));
    }
  }

  private static String parameter(Section.Type type) {
    return type == Section.Type.GROUP ? "group" : "name";
  }

  /** Keeps the usual order of the sections, in which a name is defined above its uses. */
  private static FirewallFile withSection(FirewallFile file, Section.Type type, String section) {
    if (!type.isAllowedIn(file.path().kind())) {
      throw new IllegalArgumentException(file + " cannot have a section " + type);
    }
    String text = file.text();
    for (Section next : file.sections()) {
      if (next.type().compareTo(type) > 0 && next.type() != Section.Type.PREAMBLE) {
        LineEdits edits = new LineEdits(file);
        edits.insertBefore(firstCommentAbove(text, next.header()), section + "\n");
        return edits.apply();
      }
    }
    String gap = text.isEmpty() || text.endsWith("\n\n") ? "" : text.endsWith("\n") ? "\n" : "\n\n";
    return file.withText(text + gap + section + "\n");
  }

  private static Line firstCommentAbove(String text, Line header) {
    String[] lines = text.split("\n", -1);
    int number = header.number();
    while (number > 1 && lines[number - 2].startsWith("#")) {
      number--;
    }
    return new Line(number, lines[number - 1]);
  }
}
