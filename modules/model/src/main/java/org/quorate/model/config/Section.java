package org.quorate.model.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * One {@code type: id} block of a {@link SectionConfig} with its properties. Comments and lines
 * that could not be read stay in it. Immutable.
 */
public final class Section {
  static final Pattern TYPE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]*");
  static final Pattern ID = Pattern.compile("[^\\s\\p{Cntrl}]+");
  static final Pattern KEY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_-]*");

  /** The property with free text, which is percent-encoded in the file. */
  private static final String COMMENT = "comment";

  /** A line of the file, verbatim. Without a key it is a comment or unparsable. */
  record Line(String raw, @Nullable String key, String value) {
    /**
     * Parses {@code key value} or {@code key}. Surrounding whitespace is ignored, and keys are
     * case-insensitive.
     */
    static Line read(String raw) {
      String text = Whitespace.strip(raw);
      int end = Whitespace.first(text);
      String key = text.substring(0, end);
      String value = Whitespace.strip(text.substring(end));
      boolean property =
          KEY.matcher(key).matches()
              && value.chars().noneMatch(c -> c != '\t' && Character.isISOControl(c));
      if (!property) {
        return new Line(raw, null, "");
      }
      return key.equalsIgnoreCase(COMMENT)
          ? new Line(raw, COMMENT, PercentText.decodeComment(value))
          : new Line(raw, key.toLowerCase(Locale.ROOT), value.isEmpty() ? "1" : value);
    }

    /** Also a repetition of the key, which has no effect. */
    private boolean says(String wanted) {
      return wanted.equals(key) || key == null && wanted.equals(read(raw).key());
    }
  }

  private final int line;
  private final String type;
  private final String id;
  private final String header;
  private final List<Line> lines;

  Section(int line, String type, String id, String header, List<Line> lines) {
    this.line = line;
    this.type = type;
    this.id = id;
    this.header = header;
    this.lines = List.copyOf(lines);
  }

  /**
   * A section without properties.
   *
   * @throws InvalidInput if the type or id is not valid in a header line
   */
  public static Section of(String type, String id) {
    if (!TYPE.matcher(type).matches() || !ID.matcher(id).matches()) {
      throw new InvalidInput(
          Message.of(
              "section.header",
              "'{header}' is not a valid section header: use 'type: id'",
              Quoted.of(type + ": " + id)));
    }
    return new Section(0, type, id, type + ": " + id, List.of());
  }

  /** The line number of its header, from 1; 0 for a new section. */
  public int line() {
    return line;
  }

  /** The number of the line that sets the key, as it was read; the header's if there is none. */
  public int line(String key) {
    for (int i = 0; i < lines.size(); i++) {
      if (key.equals(lines.get(i).key())) {
        return line + 1 + i;
      }
    }
    return line;
  }

  /** What is wrong with this section of the file. */
  public FileNotice notice(String file, Message reason) {
    return new FileNotice(file, line, reason);
  }

  /** In lower case. */
  public String type() {
    return type;
  }

  public String id() {
    return id;
  }

  /** The property's value; "1" for a key without a value. */
  public Optional<String> get(String key) {
    return lines.stream()
        .filter(line -> key.equals(line.key()))
        .map(Line::value)
        .findFirst()
        .filter(value -> !value.isEmpty());
  }

  /**
   * The boolean under {@code key}, or {@code fallback} when absent.
   *
   * @throws InvalidInput when it is there and not a boolean
   */
  public boolean flag(String key, boolean fallback) {
    Optional<String> text = get(key);
    if (text.isEmpty()) {
      return fallback;
    }
    return Flag.parse(text.get())
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "section.flag",
                    "'{key}' of '{type}: {id}' is '{value}': use 1 or 0",
                    key,
                    type,
                    Quoted.of(id),
                    Quoted.of(text.get()))));
  }

  /** Key to value in the order of the file. */
  public Map<String, String> properties() {
    Map<String, String> map = new LinkedHashMap<>();
    for (Line line : lines) {
      if (line.key() != null && !line.value().isEmpty()) {
        map.put(line.key(), line.value());
      }
    }
    return map;
  }

  /**
   * A copy with the property set, in place if it exists and otherwise at the end.
   *
   * @throws InvalidInput if the key or value does not fit on one line
   */
  public Section with(String key, String value) {
    boolean encoded = key.equals(COMMENT);
    String text = Whitespace.strip(value);
    if (encoded && !text.isEmpty()) {
      text = PercentText.encodeComment(value).strip();
    }
    if (!KEY.matcher(key).matches()
        || text.isEmpty()
        || text.chars().anyMatch(Character::isISOControl)) {
      throw new InvalidInput(
          Message.of(
              "section.property",
              "'{line}' is not a valid property: use one line 'key value'",
              Quoted.of(key + " " + value)));
    }
    Line written =
        new Line("\t" + key + " " + text, key, encoded ? PercentText.decode(text) : text);
    List<Line> changed = new ArrayList<>();
    boolean there = false;
    for (Line old : lines) {
      if (!old.says(key)) {
        changed.add(old);
      } else if (!there) {
        changed.add(written);
        there = true;
      }
    }
    if (!there) {
      changed.add(written);
    }
    return new Section(line, type, id, header, changed);
  }

  public Section with(String key, boolean value) {
    return with(key, Flag.text(value));
  }

  /** The values of a key that is repeated to form a list, in the order of the file. */
  public List<String> all(String key) {
    return lines.stream()
        .filter(line -> line.says(key))
        .map(line -> Line.read(line.raw()).value())
        .toList();
  }

  /**
   * A copy in which the key is repeated for each value.
   *
   * @throws InvalidInput as {@link #with(String, String)}
   */
  public Section withAll(String key, List<String> values) {
    List<Line> changed = new ArrayList<>(without(key).lines);
    for (String value : values) {
      changed.addAll(of(type, id).with(key, value).lines);
    }
    return new Section(line, type, id, header, changed);
  }

  public Section without(String key) {
    return new Section(
        line, type, id, header, lines.stream().filter(other -> !other.says(key)).toList());
  }

  /** The physical lines, header first. */
  List<String> raw() {
    List<String> raw = new ArrayList<>();
    raw.add(header);
    lines.forEach(line -> raw.add(line.raw()));
    return raw;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Section that
        && type.equals(that.type)
        && id.equals(that.id)
        && properties().equals(that.properties());
  }

  @Override
  public int hashCode() {
    return id.hashCode();
  }

  @Override
  public String toString() {
    return String.join("\n", raw());
  }
}
