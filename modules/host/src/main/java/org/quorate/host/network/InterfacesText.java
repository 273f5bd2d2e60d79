package org.quorate.host.network;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The text of {@code /etc/network/interfaces} (interfaces(5)), changed one stanza at a time. All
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
      Set.of("iface", "auto", "mapping", "source", "source-directory", "rename", "template");

  /** One option has several spellings; ifupdown2 reads all of them, and writes the first. */
  private static final List<List<String>> SPELLINGS =
      List.of(
          List.of("bridge-ports", "bridge_ports"),
          List.of("bridge-stp", "bridge_stp"),
          List.of("bridge-fd", "bridge_fd"),
          List.of("bridge-vlan-aware", "bridge_vlan_aware"),
          List.of("bridge-vids", "bridge_vids"),
          List.of("bond-slaves", "bond_slaves", "slaves"),
          List.of("bond-mode", "bond_mode"),
          List.of("bond-miimon", "bond_miimon"),
          List.of("bond-xmit-hash-policy", "bond_xmit_hash_policy"),
          List.of("bond-primary", "bond_primary"),
          List.of("vlan-raw-device", "vlan_raw_device"));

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
    return List.of(join(line).split("\\s+"));
  }

  private static boolean isHead(String line) {
    String first = words(line).getFirst();
    return HEADS.contains(first) || first.startsWith("allow-");
  }

  /** The line on which a stanza begins; -1 when there is none. */
  private int head(String name, String family) {
    for (int i = 0; i < lines.size(); i++) {
      List<String> words = words(lines.get(i));
      if (words.size() > 2
          && words.getFirst().equals("iface")
          && words.get(1).equals(name)
          && words.get(2).equals(family)) {
        return i;
      }
    }
    return -1;
  }

  /**
   * The line after a stanza's last one; blank lines and what follows them belong to the next
   * stanza.
   */
  private int end(int head) {
    int end = head + 1;
    int last = end;
    while (end < lines.size() && !isHead(lines.get(end))) {
      String line = lines.get(end).strip();
      if (!line.isEmpty() && (!line.startsWith("#") || last == end)) {
        last = end + 1;
      }
      end++;
    }
    return last;
  }

  /** Whether the interface has a stanza. */
  boolean has(String name) {
    return has(name, "inet") || has(name, "inet6");
  }

  boolean has(String name, String family) {
    return head(name, family) >= 0;
  }

  /**
   * A copy with a stanza changed, or a new one appended.
   *
   * @param family {@code inet} or {@code inet6}
   * @param method {@code static}, {@code manual}, …; null keeps the current one
   * @param options null removes an option
   */
  InterfacesText with(
      String name, String family, @Nullable String method, Map<String, @Nullable String> options) {
    List<String> out = new ArrayList<>(lines);
    int head = head(name, family);
    if (head < 0) {
      out.add("");
      out.add("iface " + name + " " + family + " " + (method == null ? "manual" : method));
      head = out.size() - 1;
    } else if (method != null && !words(lines.get(head)).get(3).equals(method)) {
      out.set(head, "iface " + name + " " + family + " " + method);
    }
    InterfacesText text = new InterfacesText(out);
    for (Map.Entry<String, @Nullable String> option : options.entrySet()) {
      text = text.option(text.head(name, family), option.getKey(), option.getValue());
    }
    return text;
  }

  private InterfacesText option(int head, String key, @Nullable String value) {
    List<String> names =
        SPELLINGS.stream()
            .filter(all -> all.getFirst().equals(key))
            .findFirst()
            .orElse(List.of(key));
    int end = end(head);
    List<String> out = new ArrayList<>(lines.subList(0, head + 1));
    boolean written = value == null;
    for (String line : lines.subList(head + 1, end)) {
      if (!names.contains(words(line).getFirst())) {
        out.add(line);
      } else if (!written) {
        out.add("\t" + key + " " + value);
        written = true;
      }
    }
    if (!written) {
      int place = out.size();
      while (place > head + 1 && out.get(place - 1).strip().startsWith("#")) {
        place--;
      }
      out.add(place, "\t" + key + " " + value);
    }
    out.addAll(lines.subList(end, lines.size()));
    return new InterfacesText(out);
  }

  /**
   * A copy in which every bridge keeps guests' interfaces, which ifupdown2 would otherwise remove
   * because {@code bridge-ports} does not list them (ifupdown-addons-interfaces(5)).
   */
  InterfacesText keepingTaps() {
    List<String> out = new ArrayList<>(lines);
    for (int head = lines.size() - 1; head >= 0; head--) {
      if (!words(lines.get(head)).getFirst().equals("iface")) {
        continue;
      }
      int ports = find(head, "bridge-ports");
      int condone = find(head, CONDONE);
      if (condone >= 0 && !lines.get(condone).contains(TAPS)) {
        out.set(condone, lines.get(condone).stripTrailing() + "|" + TAPS);
      } else if (condone < 0 && ports >= 0) {
        out.add(ports + 1, "\t" + CONDONE + " " + TAPS);
      }
    }
    return new InterfacesText(out);
  }

  /** The first line of a stanza with this option, in either spelling; -1 when there is none. */
  private int find(int head, String option) {
    return IntStream.range(head + 1, end(head))
        .filter(line -> words(lines.get(line)).getFirst().replace('_', '-').equals(option))
        .findFirst()
        .orElse(-1);
  }

  /** A copy with these lines as the stanza's comment, replacing those after its options. */
  InterfacesText commented(String name, String family, String comment) {
    int head = head(name, family);
    int end = end(head);
    int from = end;
    while (from > head + 1 && lines.get(from - 1).strip().startsWith("#")) {
      from--;
    }
    List<String> out = new ArrayList<>(lines.subList(0, from));
    comment.lines().forEach(line -> out.add("#" + line));
    out.addAll(lines.subList(end, lines.size()));
    return new InterfacesText(out);
  }

  /** A copy in which the interface is, or is not, brought up at boot. */
  InterfacesText automatic(String name, boolean automatic) {
    List<String> out = new ArrayList<>();
    boolean there = false;
    for (String line : lines) {
      List<String> words = words(line);
      if (!words.getFirst().equals("auto") || !words.contains(name)) {
        out.add(line);
      } else if (automatic) {
        there = true;
        out.add(line);
      } else if (words.size() > 2) {
        out.add(words.stream().filter(w -> !w.equals(name)).collect(Collectors.joining(" ")));
      }
    }
    if (automatic && !there) {
      int head = Math.max(head(name, "inet"), 0);
      out.add(head, "auto " + name);
    }
    return new InterfacesText(out);
  }

  /** Without a stanza. */
  InterfacesText without(String name, String family) {
    int head = head(name, family);
    if (head < 0) {
      return this;
    }
    int end = end(head);
    List<String> out = new ArrayList<>(lines.subList(0, head));
    while (!out.isEmpty() && out.getLast().isBlank()) {
      out.removeLast();
    }
    out.addAll(lines.subList(end, lines.size()));
    return new InterfacesText(out);
  }

  /** Without the interface. */
  InterfacesText without(String name) {
    return automatic(name, false).without(name, "inet").without(name, "inet6");
  }
}
