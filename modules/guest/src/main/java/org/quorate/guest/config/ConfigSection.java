package org.quorate.guest.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.config.OptionLine;

/**
 * The main part, {@code [PENDING]}, a {@code [special:…]} or a snapshot of a configuration.
 * Immutable.
 *
 * @param name empty for the main part
 * @param header the line it begins with; null for the main part
 */
record ConfigSection(String name, @Nullable String header, List<Line> lines) {
  private static final Pattern KEY = Pattern.compile("[A-Za-z][A-Za-z0-9_-]*");

  /**
   * A physical line. Without a key it is a comment, blank, unreadable or a container's raw line.
   * With a key and an empty value it sets nothing.
   */
  record Line(String raw, @Nullable String key, String value, @Nullable RawLine forLxc) {
    Line(String raw, @Nullable String key, String value) {
      this(raw, key, value, null);
    }

    static Line of(String key, String value) {
      return new Line(key + ": " + value, key, value);
    }

    /** Also matches a duplicate of the option, which has no effect. */
    boolean says(String wanted) {
      return wanted.equals(key)
          || key == null
              && OptionLine.read(raw).filter(read -> read.key().equals(wanted)).isPresent();
    }
  }

  ConfigSection {
    lines = List.copyOf(lines);
  }

  Optional<String> get(String key) {
    return isNotes(key) ? Optional.empty() : stored(key);
  }

  /** Notes are no option, except among pending changes, which have no comment lines. */
  private boolean isNotes(String key) {
    return key.equals(Description.KEY) && !name.equals("PENDING") && !name.equals("pve:pending");
  }

  private Optional<String> stored(String key) {
    return lines.stream()
        .filter(line -> key.equals(line.key()))
        .map(Line::value)
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  SortedMap<String, String> values() {
    SortedMap<String, String> values = new TreeMap<>();
    for (Line line : lines) {
      if (line.key() != null && !line.value().isEmpty() && !isNotes(line.key())) {
        values.put(line.key(), line.value());
      }
    }
    return Collections.unmodifiableSortedMap(values);
  }

  /** Replaces the key's line, or inserts it in alphabetical order. */
  ConfigSection with(String key, String value) {
    String text = value.strip();
    if (!KEY.matcher(key).matches()
        || text.isEmpty()
        || text.chars().anyMatch(Character::isISOControl)) {
      throw new InvalidInput(
          Message.of(
              "option.line",
              "'{line}' is not a valid option: use one line 'key: value'",
              Quoted.of(key + ": " + value)));
    }
    if (get(key).isPresent()) {
      return replaced(key, text);
    }
    List<Line> changed = new ArrayList<>(lines);
    changed.removeIf(line -> key.equals(line.key()));
    int place = -1;
    int end = 0;
    for (int i = 0; i < changed.size(); i++) {
      String there = changed.get(i).key();
      boolean later = there == null ? changed.get(i).forLxc() != null : there.compareTo(key) > 0;
      if (place < 0 && later) {
        place = i;
      }
      end = changed.get(i).raw().isBlank() ? end : i + 1;
    }
    changed.add(place < 0 ? end : place, Line.of(key, text));
    return new ConfigSection(name, header, changed);
  }

  /** Duplicates of the option are removed: another program may use the last one. */
  private ConfigSection replaced(String key, String text) {
    return new ConfigSection(
        name,
        header,
        lines.stream()
            .filter(line -> key.equals(line.key()) ? !line.value().isEmpty() : !line.says(key))
            .map(line -> key.equals(line.key()) ? Line.of(key, text) : line)
            .toList());
  }

  ConfigSection without(String key) {
    return new ConfigSection(name, header, lines.stream().filter(line -> !line.says(key)).toList());
  }

  List<RawLine> rawLines() {
    return lines.stream().flatMap(line -> Stream.ofNullable(line.forLxc())).toList();
  }

  /** Lines that are wanted in their present order stay in place; the others follow at the end. */
  ConfigSection withRawLines(List<RawLine> wanted) {
    List<Line> changed = new ArrayList<>();
    int kept = 0;
    for (Line line : lines) {
      if (line.forLxc() == null) {
        changed.add(line);
      } else if (kept < wanted.size() && wanted.get(kept).equals(line.forLxc())) {
        changed.add(line);
        kept++;
      }
    }
    int end = changed.size();
    while (end > 0 && changed.get(end - 1).raw().isBlank()) {
      end--;
    }
    changed.addAll(
        end,
        wanted.stream().skip(kept).map(line -> new Line(line.toString(), null, "", line)).toList());
    return new ConfigSection(name, header, changed);
  }

  /** Comment lines win: 0.1.0 and 0.2.0 wrote them and left the old option in the file. */
  String description() {
    List<String> comments =
        lines.stream().map(Line::raw).filter(raw -> raw.startsWith("#")).toList();
    return comments.isEmpty()
        ? stored(Description.KEY).map(Description::decodeOption).orElse("")
        : Description.decode(comments);
  }

  ConfigSection withDescription(String text) {
    List<Line> changed = new ArrayList<>();
    Description.encode(text).forEach(raw -> changed.add(new Line(raw, null, "")));
    without(Description.KEY).lines.stream()
        .filter(line -> !line.raw().startsWith("#"))
        .forEach(changed::add);
    return new ConfigSection(name, header, changed);
  }

  List<String> raw() {
    List<String> raw = new ArrayList<>();
    if (header != null) {
      raw.add(header);
    }
    lines.forEach(line -> raw.add(line.raw()));
    return raw;
  }
}
