package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.List;

/**
 * A header and the lines up to the next one.
 *
 * @param name of a set or group, otherwise empty
 * @param entries the lines that are neither blank nor only a comment
 */
record Section(Type type, String name, Line header, List<Line> entries) {
  enum Type {
    OPTIONS,
    ALIASES,
    IPSET,
    RULES,
    GROUP,
    /** What precedes the first header. */
    PREAMBLE,
    /** Known, but only in other kinds of file. */
    MISPLACED,
    UNKNOWN;

    boolean isAllowedIn(FileKind kind) {
      return this == GROUP
          ? kind == FileKind.CLUSTER
          : kind != FileKind.HOST || (this != ALIASES && this != IPSET);
    }

    /** As Proxmox VE spells it. */
    String header(String name) {
      return "[" + (this == GROUP ? "group" : name()) + (name.isEmpty() ? "" : " " + name) + "]";
    }
  }

  static List<Section> parse(FileKind kind, String text) {
    List<Section> sections = new ArrayList<>();
    sections.add(new Section(Type.PREAMBLE, "", new Line(0, ""), new ArrayList<>()));
    int number = 0;
    for (String written : text.split("\n", -1)) {
      Line line = new Line(++number, written);
      String content = line.content();
      if (content.startsWith("[")) {
        sections.add(open(kind, line));
      } else if (!content.isEmpty()) {
        sections.getLast().entries.add(line);
      }
    }
    return List.copyOf(sections);
  }

  private static Section open(FileKind kind, Line header) {
    String content = header.content();
    List<String> words =
        content.endsWith("]") ? Words.split(content.substring(1, content.length() - 1)) : List.of();
    String name = words.size() == 2 ? words.get(1) : "";
    Type type =
        switch (words.isEmpty() ? "" : Words.lower(words.getFirst())) {
          case "options" -> Type.OPTIONS;
          case "aliases" -> Type.ALIASES;
          case "ipset" -> Type.IPSET;
          case "rules" -> Type.RULES;
          case "group" -> Type.GROUP;
          default -> Type.UNKNOWN;
        };
    boolean complete =
        type == Type.IPSET || type == Type.GROUP ? Words.isName(name) : words.size() == 1;
    if (!complete) {
      type = Type.UNKNOWN;
    } else if (!type.isAllowedIn(kind)) {
      type = Type.MISPLACED;
    }
    return new Section(type, name, header, new ArrayList<>());
  }

  Line last() {
    return entries.isEmpty() ? header : entries.getLast();
  }
}
