package org.quorate.model.config;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * Parses and edits a {@code ceph.conf}, preserving unchanged lines. Source: Ceph's manual,
 * "Configuring Ceph": the words of a key may be separated by spaces, '_' or '-', the last of two
 * equal keys applies, and '#' and ';' begin comments.
 */
public record CephConfig(List<String> lines) {
  private static final Pattern HEADER = Pattern.compile("\\s*\\[([^\\]]+)]\\s*(?:[#;].*)?");
  private static final Pattern ENTRY = Pattern.compile("\\s*([^#;=\\[\\s][^#;=]*?)\\s*=.*");
  private static final String GLOBAL = "global";

  public CephConfig {
    lines = List.copyOf(lines);
  }

  /** Reads any text. */
  public static CephConfig parse(String text) {
    return text.isEmpty()
        ? new CephConfig(List.of())
        : new CephConfig(List.of(text.replaceFirst("\n$", "").split("\n", -1)));
  }

  /** The sections in their order, each once. */
  public Set<String> sections() {
    Set<String> names = new LinkedHashSet<>();
    for (String line : lines) {
      header(line).ifPresent(names::add);
    }
    return names;
  }

  /** The value of a key in a section. */
  public Optional<String> get(String section, String key) {
    return places(section, key).stream()
        .reduce((first, last) -> last)
        .map(lines::get)
        .map(line -> plain(line.substring(line.indexOf('=') + 1)))
        .filter(value -> !value.isEmpty());
  }

  /** The value of a key in the global section. */
  public Optional<String> global(String key) {
    return get(GLOBAL, key);
  }

  /** A copy with this value set. A missing section is appended. */
  public CephConfig with(String section, String key, String value) {
    if (value.chars().anyMatch(Character::isISOControl)) {
      throw new InvalidInput(
          Message.of(
              "value.ceph-conf", "'{value}' is not a valid value in ceph.conf", Quoted.of(value)));
    }
    String entry = "\t" + key + " = " + value;
    List<Integer> places = places(section, key);
    List<String> changed = new ArrayList<>(lines);
    if (!places.isEmpty()) {
      changed.set(places.getLast(), entry);
    } else if (sections().contains(section)) {
      changed.add(end(section), entry);
    } else {
      if (!changed.isEmpty() && !changed.getLast().isBlank()) {
        changed.add("");
      }
      changed.addAll(List.of("[" + section + "]", entry));
    }
    return new CephConfig(changed);
  }

  /** A copy with this value set in the global section. */
  public CephConfig withGlobal(String key, String value) {
    return with(GLOBAL, key, value);
  }

  /** Without a key. */
  public CephConfig without(String section, String key) {
    List<String> changed = new ArrayList<>(lines);
    places(section, key).reversed().forEach(place -> changed.remove((int) place));
    return new CephConfig(changed);
  }

  /** A copy without the section. */
  public CephConfig without(String section) {
    List<String> changed = new ArrayList<>();
    boolean inside = false;
    for (String line : lines) {
      Optional<String> header = header(line);
      inside = header.isPresent() ? header.get().equals(section) : inside;
      if (!inside) {
        changed.add(line);
      }
    }
    return new CephConfig(changed);
  }

  /** The file's text. */
  public String text() {
    return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
  }

  /** The indexes of the lines that set a key. */
  private List<Integer> places(String section, String key) {
    List<Integer> places = new ArrayList<>();
    String inside = "";
    for (int i = 0; i < lines.size(); i++) {
      inside = header(lines.get(i)).orElse(inside);
      Matcher entry = ENTRY.matcher(lines.get(i));
      if (inside.equals(section) && entry.matches() && same(entry.group(1)).equals(same(key))) {
        places.add(i);
      }
    }
    return places;
  }

  /** The insertion point of a section: after its last non-blank line. */
  private int end(String section) {
    String inside = "";
    int end = lines.size();
    for (int i = 0; i < lines.size(); i++) {
      inside = header(lines.get(i)).orElse(inside);
      if (inside.equals(section) && !lines.get(i).isBlank()) {
        end = i + 1;
      }
    }
    return end;
  }

  private static Optional<String> header(String line) {
    Matcher header = HEADER.matcher(line);
    return header.matches() ? Optional.of(header.group(1).strip()) : Optional.empty();
  }

  private static String same(String key) {
    return key.strip().replaceAll("[\\s_-]+", "_");
  }

  private static String plain(String value) {
    String text = value.replaceFirst("(?<!\\\\)[#;].*", "").strip();
    boolean quoted = text.length() > 1 && text.matches("\"[^\"]*\"|'[^']*'");
    return quoted ? text.substring(1, text.length() - 1) : text;
  }

  /** The lines that Ceph skips or rejects. Which options exist is for Ceph to say. */
  public List<LineNotice> notices() {
    List<LineNotice> notices = new ArrayList<>();
    Map<List<String>, Integer> seen = new HashMap<>();
    String inside = "";
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      Matcher entry = ENTRY.matcher(line);
      if (line.matches("\\s*([#;].*)?") || (i > 0 && lines.get(i - 1).endsWith("\\"))) {
        continue;
      } else if (header(line).isPresent()) {
        inside = header(line).orElseThrow();
      } else if (!entry.matches()) {
        notices.add(
            new LineNotice(
                i + 1,
                Message.of(
                    "ceph-file.bad-line", "this line is neither '[section]' nor 'key = value'")));
      } else if (inside.isEmpty()) {
        notices.add(
            new LineNotice(
                i + 1,
                Message.of("ceph-file.outside-section", "this option is outside a section")));
      } else {
        Integer earlier = seen.put(List.of(inside, same(entry.group(1))), i + 1);
        if (earlier != null) {
          notices.add(
              new LineNotice(
                  earlier,
                  Message.of(
                      "ceph-file.overridden",
                      "this option has no effect: line {line} sets it again",
                      (i + 1))));
        }
      }
    }
    return notices;
  }
}
