package org.quorate.corosync.conf;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * Parses the lines of corosync.conf(5) into a tree, accepting and rejecting the same input as
 * Corosync's own parser (its {@code exec/coroparse.c}). Every line is preserved, so an unchanged
 * tree is written as the same text.
 */
final class ConfParser {
  /** corosync.conf has 3 levels; the limit keeps malformed input from exhausting memory. */
  static final int DEPTH_MAX = 100;

  static final int LINES_MAX = 20_000;

  /**
   * A key prefixed with its enclosing sections, joined by dots, is a cmap key (cmap_overview(3)).
   */
  private static final Pattern KEY = Pattern.compile("[A-Za-z0-9._/:-]{3,255}");

  private final Deque<Open> open = new ArrayDeque<>();

  /**
   * A section whose closing brace has not been read yet.
   *
   * @param path its name prefixed with the enclosing sections, with a trailing dot; empty at the
   *     top level
   */
  private record Open(
      String line, String name, String path, int lineNumber, List<ConfItem> items) {}

  private ConfParser() {}

  /**
   * The whole file as a section without name.
   *
   * @param text with '\n' between lines
   * @throws InvalidInput naming the first line that is broken
   */
  static ConfItem.Section parse(String text) {
    return new ConfParser().read(text.split("\n", -1));
  }

  /**
   * Like {@link #parse}, but lenient: an invalid line is skipped, and the end of the text closes
   * open sections.
   */
  static ConfItem.Section readable(String text) {
    ConfParser parser = new ConfParser();
    parser.open.push(new Open("", "", "", 0, new ArrayList<>()));
    List<String> lines = text.lines().limit(LINES_MAX).toList();
    for (int i = 0; i < lines.size(); i++) {
      try {
        parser.line(i + 1, lines.get(i));
      } catch (InvalidInput broken) {
        continue; // the other lines are still useful
      }
    }
    while (parser.open.size() > 1) {
      parser.close(lines.size(), "}");
    }
    return new ConfItem.Section("", 0, "", parser.open.pop().items(), "");
  }

  private ConfItem.Section read(String[] lines) {
    if (lines.length > LINES_MAX) {
      throw new InvalidInput(
          Message.of(
              "corosync.too-many-lines",
              "corosync.conf exceeds the limit of {max} lines",
              LINES_MAX));
    }
    open.push(new Open("", "", "", 0, new ArrayList<>()));
    for (int i = 0; i < lines.length; i++) {
      line(i + 1, lines[i]);
    }
    Open root = open.pop();
    if (!open.isEmpty()) {
      throw ListedNode.at(
          root.lineNumber(),
          new InvalidInput(
              Message.of(
                  "corosync.section-open",
                  "the section '{name}' is never closed: add a line with '{brace}'",
                  Quoted.of(root.name()),
                  "}")));
    }
    return new ConfItem.Section("", 0, "", root.items(), "");
  }

  private void line(int number, String line) {
    String content = Whitespace.strip(line);
    int brace = content.indexOf('{');
    int colon = content.indexOf(':');
    if (content.isEmpty() || content.startsWith("#")) {
      add(new ConfItem.Note(line));
    } else if (brace >= 0) {
      open(number, line, content.substring(0, brace), content.substring(brace + 1));
    } else if (colon >= 0) {
      key(number, line, content.substring(0, colon), content.substring(colon + 1));
    } else if (content.equals("}")) {
      close(number, line);
    } else {
      throw broken(
          number,
          line,
          Message.of(
              "corosync.syntax.line", "use 'name {open}', '{close}' or 'key: value'", "{", "}"));
    }
  }

  private void open(int number, String line, String before, String after) {
    if (!Whitespace.strip(after).isEmpty()) {
      throw broken(
          number,
          line,
          Message.of(
              "corosync.syntax.after-brace", "nothing may follow '{brace}' on its line", "{"));
    }
    if (open.size() > DEPTH_MAX) {
      throw broken(
          number,
          line,
          Message.of(
              "corosync.syntax.too-deep", "sections are nested more than {max} deep", DEPTH_MAX));
    }
    String name = Whitespace.stripName(before);
    if (name.isEmpty()) {
      throw broken(number, line, Message.of("corosync.syntax.no-name", "use 'name {brace}'", "{"));
    }
    String path = open.element().path() + name + ".";
    open.push(new Open(line, name, path, number, new ArrayList<>()));
  }

  private void key(int number, String line, String before, String after) {
    String name = Whitespace.stripName(before);
    String value = Whitespace.strip(after);
    String key = open.element().path() + name;
    if (!KEY.matcher(key).matches()) {
      throw broken(
          number,
          line,
          Message.of("corosync.syntax.key", "'{key}' is not a valid Corosync key", Quoted.of(key)));
    }
    add(new ConfItem.Key(line, number, name, value));
  }

  private void close(int number, String line) {
    if (open.size() == 1) {
      throw broken(number, line, Message.of("corosync.syntax.not-open", "no section is open here"));
    }
    Open done = open.pop();
    add(new ConfItem.Section(done.line(), done.lineNumber(), done.name(), done.items(), line));
  }

  private void add(ConfItem item) {
    open.element().items().add(item);
  }

  private static InvalidInput broken(int number, String line, Message why) {
    return ListedNode.at(
        number,
        new InvalidInput(
            Message.of(
                "corosync.syntax",
                "cannot parse '{text}': {reason}",
                Quoted.of(Whitespace.strip(line)),
                why)));
  }
}
