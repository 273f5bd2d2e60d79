package org.quorate.host.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.quorate.host.network.Stanza.Option;

/**
 * The text of {@code /etc/network/interfaces} (interfaces(5)), changed one line at a time. All
 * other lines are preserved, including unknown ones. Immutable.
 */
public final class InterfacesText {
  /** What an installation without the file starts from. */
  static final String NONE = "auto lo\niface lo inet loopback\n";

  private static final String CONDONE = "bridge-ports-condone-regex";

  /** The names of guests' interfaces, as a regular expression of Python. */
  private static final String TAPS = "^tap[0-9]+i[0-9]+$";

  /** The keywords that end a stanza by starting something else. */
  private static final Set<String> HEADS =
      Set.of(
          "iface",
          "auto",
          "mapping",
          "no-auto-down",
          "no-scripts",
          "source",
          "source-directory",
          "rename",
          "template");

  /** The keywords of the lists of interfaces that are brought up at boot. */
  private static final Set<String> AUTOMATIC = Set.of("auto", "allow-auto", "allow-hotplug");

  /** An option's indentation, its key, and the blanks before its value. */
  private static final Pattern BEFORE_VALUE = Pattern.compile("(\\s*)\\S+[ \\t]*");

  private static final Pattern BLANKS = Pattern.compile("\\s+");

  /** Each with its continuations: a line that ends in a backslash continues in the next one. */
  private final List<String> lines;

  private InterfacesText(List<String> lines) {
    this.lines = List.copyOf(lines);
  }

  static InterfacesText parse(String text) {
    List<String> lines = new ArrayList<>();
    StringBuilder line = new StringBuilder();
    for (String part : text.stripTrailing().split("\n", -1)) {
      boolean comment = line.isEmpty() && part.stripLeading().startsWith("#");
      line.append(part);
      if (part.endsWith("\\") && !comment) {
        line.append('\n');
      } else {
        lines.add(line.toString());
        line.setLength(0);
      }
    }
    if (!line.isEmpty()) {
      lines.add(line.toString());
    }
    return new InterfacesText(lines);
  }

  String text() {
    return String.join("\n", lines) + "\n";
  }

  /** The lines with their continuations joined, as ifupdown reads them. */
  Stream<String> joined() {
    return lines.stream().map(InterfacesText::join);
  }

  private static String join(String line) {
    return line.replace("\\\n", " ").strip();
  }

  private static List<String> words(String line) {
    return List.of(BLANKS.split(join(line)));
  }

  private static boolean isHead(String line) {
    String first = words(line).getFirst();
    return HEADS.contains(first) || first.startsWith("allow-");
  }

  /** All stanzas, in the order of the file. */
  List<Stanza> stanzas() {
    List<Stanza> stanzas = new ArrayList<>();
    for (int line = 0; line < lines.size(); line++) {
      List<String> words = words(lines.get(line));
      if (words.size() > 1 && words.getFirst().equals("iface")) {
        stanzas.add(stanza(line, words.stream().takeWhile(w -> !w.equals("inherits")).toList()));
      }
    }
    return stanzas;
  }

  private Stanza stanza(int head, List<String> words) {
    List<Option> options = new ArrayList<>();
    int next = head + 1;
    for (; next < lines.size() && !isHead(lines.get(next)); next++) {
      if (!lines.get(next).isBlank() && !isComment(next)) {
        options.add(Option.of(next, join(lines.get(next))));
      }
    }
    List<String> comment = new ArrayList<>();
    int end = (options.isEmpty() ? head : options.getLast().line()) + 1;
    for (; end < next && isComment(end); end++) {
      comment.add(lines.get(end).strip().substring(1));
    }
    String name = words.size() > 1 ? words.get(1) : "";
    // A comment directly above another interface describes that one.
    boolean own = end < next || next == lines.size() || !beginsOther(lines.get(next), name);
    return new Stanza(
        head,
        name,
        words.size() > 2 ? words.get(2) : "",
        words.size() > 3 ? words.get(3) : "",
        options,
        own ? comment : List.of());
  }

  private static boolean beginsOther(String head, String name) {
    List<String> words = words(head);
    return !words.getFirst().startsWith("source") && !words.contains(name);
  }

  private boolean isComment(int line) {
    return lines.get(line).stripLeading().startsWith("#");
  }

  /** The stanzas of one interface. */
  List<Stanza> stanzas(String name) {
    return stanzas().stream().filter(stanza -> stanza.name().equals(name)).toList();
  }

  /** An interface's first stanza of a family. */
  Optional<Stanza> stanza(String name, String family) {
    return stanzas(name).stream().filter(stanza -> stanza.family().equals(family)).findFirst();
  }

  /** Whether the interface has a stanza. */
  boolean has(String name) {
    return !stanzas(name).isEmpty();
  }

  /** The interfaces that are brought up at boot. */
  Set<String> automatic() {
    return lines.stream()
        .map(InterfacesText::words)
        .filter(words -> AUTOMATIC.contains(words.getFirst()))
        .flatMap(words -> words.stream().skip(1))
        .collect(Collectors.toSet());
  }

  /** A copy with other lines in place of those from one index up to another. */
  private InterfacesText spliced(int from, int to, List<String> replacement) {
    List<String> out = new ArrayList<>(lines.subList(0, from));
    out.addAll(replacement);
    out.addAll(lines.subList(to, lines.size()));
    return new InterfacesText(out);
  }

  /** A copy with an empty stanza after the interface's last one, or at the end of the file. */
  InterfacesText withStanza(String name, String family) {
    List<Stanza> others = stanzas(name);
    int at = others.isEmpty() ? lines.size() : others.getLast().end();
    return spliced(at, at, List.of("", "iface " + name + " " + family + " manual"));
  }

  /** A copy with another method in the head of a stanza that has one. */
  InterfacesText withMethod(Stanza stanza, String method) {
    String head = lines.get(stanza.head()).replace("\\\n", " ");
    String changed = head.replaceFirst("^(\\s*(?:\\S+\\s+){3})\\S+", "$1" + method);
    return spliced(stanza.head(), stanza.head() + 1, List.of(changed));
  }

  /** A copy with one more option, indented like the stanza's others. */
  InterfacesText added(Stanza stanza, String key, String value) {
    String indent =
        stanza.options().isEmpty() ? "\t" : beforeValue(stanza.options().getFirst()).group(1);
    return spliced(stanza.optionsEnd(), stanza.optionsEnd(), List.of(indent + key + " " + value));
  }

  /** A copy with another value of an option, which keeps its spelling and indentation. */
  InterfacesText replaced(Option option, String value) {
    String start = beforeValue(option).group().replaceFirst("(?<=\\S)$", " ");
    return spliced(option.line(), option.line() + 1, List.of(start + value));
  }

  private MatchResult beforeValue(Option option) {
    return BEFORE_VALUE
        .matcher(lines.get(option.line()).replace("\\\n", " "))
        .results()
        .findFirst()
        .orElseThrow();
  }

  /** Without these options. */
  InterfacesText without(List<Option> options) {
    Set<Integer> gone = options.stream().map(Option::line).collect(Collectors.toSet());
    return new InterfacesText(
        IntStream.range(0, lines.size())
            .filter(line -> !gone.contains(line))
            .mapToObj(lines::get)
            .toList());
  }

  /**
   * A copy in which every bridge keeps guests' interfaces, which ifupdown2 would otherwise remove
   * because {@code bridge-ports} does not list them (ifupdown-addons-interfaces(5)).
   */
  InterfacesText keepingTaps() {
    List<String> out = new ArrayList<>(lines);
    for (Stanza stanza : stanzas().reversed()) {
      int ports = find(stanza, "bridge-ports");
      int condone = find(stanza, CONDONE);
      if (condone >= 0 && !lines.get(condone).contains(TAPS)) {
        out.set(condone, lines.get(condone).stripTrailing() + "|" + TAPS);
      } else if (condone < 0 && ports >= 0) {
        out.add(ports + 1, "\t" + CONDONE + " " + TAPS);
      }
    }
    return new InterfacesText(out);
  }

  /** The first line of a stanza with this option; -1 when there is none. */
  private static int find(Stanza stanza, String key) {
    return stanza.all(key).stream().mapToInt(Option::line).findFirst().orElse(-1);
  }

  /** A copy with another comment of a stanza. A blank line keeps it apart from what follows. */
  InterfacesText commented(Stanza stanza, String comment) {
    List<String> out = new ArrayList<>(comment.lines().map(line -> "#" + line).toList());
    if (!out.isEmpty() && stanza.end() < lines.size() && !lines.get(stanza.end()).isBlank()) {
      out.add("");
    }
    return spliced(stanza.optionsEnd(), stanza.end(), out);
  }

  /** A copy in which an interface that has a stanza is, or is not, brought up at boot. */
  InterfacesText automatic(String name, boolean automatic) {
    if (automatic) {
      int head = stanzas(name).getFirst().head();
      return automatic().contains(name) ? this : spliced(head, head, List.of("auto " + name));
    }
    List<String> out = new ArrayList<>();
    for (String line : lines) {
      List<String> words = words(line);
      if (!AUTOMATIC.contains(words.getFirst()) || !words.contains(name)) {
        out.add(line);
      } else if (words.size() > 2) {
        out.add(words.stream().filter(w -> !w.equals(name)).collect(Collectors.joining(" ")));
      }
    }
    return new InterfacesText(out);
  }

  /** Without a stanza, and without the blank lines above it if others follow it. */
  InterfacesText without(Stanza stanza) {
    int from = stanza.head();
    if (stanza.end() == lines.size() || lines.get(stanza.end()).isBlank()) {
      while (from > 0 && lines.get(from - 1).isBlank()) {
        from--;
      }
    }
    InterfacesText out = spliced(from, stanza.end(), List.of());
    int above = stanza.head();
    while (above > 0 && isComment(above - 1)) {
      above--;
    }
    // A comment above it stays, and must not become that of the previous stanza.
    boolean adjoins = above < stanza.head() && above > 0 && !lines.get(above - 1).isBlank();
    return adjoins ? out.spliced(above, above, List.of("")) : out;
  }

  /** Without the interface. */
  InterfacesText without(String name) {
    InterfacesText out = automatic(name, false);
    while (out.has(name)) {
      out = out.without(out.stanzas(name).getLast());
    }
    return out;
  }
}
