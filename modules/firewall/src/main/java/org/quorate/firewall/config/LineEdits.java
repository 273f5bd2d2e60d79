package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Collects changes to a file's lines, which keep their numbers until {@link #apply}. */
final class LineEdits {
  private final FirewallFile file;

  /** What stands in place of each original line: no, one or several lines. */
  private final List<List<String>> lines = new ArrayList<>();

  LineEdits(FirewallFile file) {
    this.file = file;
    for (String line : file.text().split("\n", -1)) {
      lines.add(new ArrayList<>(List.of(line)));
    }
  }

  void replace(Line line, String text) {
    lines.get(line.number() - 1).set(0, text);
  }

  void remove(Line line) {
    lines.get(line.number() - 1).clear();
  }

  void insertBefore(Line line, String text) {
    lines.get(line.number() - 1).addFirst(text);
  }

  void insertAfter(Line line, String text) {
    lines.get(line.number() - 1).add(text);
  }

  FirewallFile apply() {
    return file.withText(lines.stream().flatMap(List::stream).collect(Collectors.joining("\n")));
  }

  static FirewallFile without(FirewallFile file, List<Line> removed) {
    LineEdits edits = new LineEdits(file);
    removed.forEach(edits::remove);
    return edits.apply();
  }

  /** Replaces the last of the lines that define one thing, and removes the others. */
  static FirewallFile replacing(FirewallFile file, List<Line> definitions, String text) {
    LineEdits edits = new LineEdits(file);
    definitions.forEach(edits::remove);
    edits.insertAfter(definitions.getLast(), text);
    return edits.apply();
  }
}
