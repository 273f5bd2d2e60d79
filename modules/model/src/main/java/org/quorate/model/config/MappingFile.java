package org.quorate.model.config;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.NodeName;

/**
 * One of the files below {@code mapping/}, which map a name to each node's device or path:
 *
 * <pre>
 * stick
 *     description the licence dongle
 *     map id=046d:c542,node=node1
 *     map id=046d:c542,node=node2,path=1-2
 * </pre>
 *
 * A name may also follow its type, {@code usb: stick}. Unlike in other files a section has the same
 * key several times.
 */
public record MappingFile(Map<String, Entry> entries) {
  /** The property with free text, which is percent-encoded in the file. */
  private static final String DESCRIPTION = "description";

  /**
   * One named mapping.
   *
   * @param maps one for each device or directory, as written
   * @param properties the other lines
   */
  public record Entry(List<String> maps, Map<String, String> properties) {
    public Entry {
      maps = List.copyOf(maps);
      properties = new LinkedHashMap<>(properties);
    }

    /** The mapping's entries for a node. */
    public List<PropertyString> on(NodeName node) {
      return maps.stream()
          .map(text -> PropertyString.parse(text, "path"))
          .filter(map -> map.get("node").filter(node.value()::equals).isPresent())
          .toList();
    }
  }

  public MappingFile {
    entries = new LinkedHashMap<>(entries);
  }

  /** Parses any text; unrecognized lines are ignored. */
  public static MappingFile parse(String text) {
    Map<String, Entry> entries = new LinkedHashMap<>();
    String name = "";
    List<String> maps = new ArrayList<>();
    Map<String, String> properties = new LinkedHashMap<>();
    for (String line : text.split("\n", -1)) {
      String words = line.strip();
      if (words.isEmpty() || words.startsWith("#")) {
        continue;
      }
      if (!Character.isWhitespace(line.charAt(0))) {
        add(entries, name, maps, properties);
        name = words.substring(words.indexOf(':') + 1).strip();
        maps = new ArrayList<>();
        properties = new LinkedHashMap<>();
        continue;
      }
      String[] parts = words.split("\\s+", 2);
      String value = parts.length > 1 ? parts[1] : "1";
      if (parts[0].equals("map")) {
        maps.add(value);
      } else if (parts[0].equals(DESCRIPTION)) {
        properties.put(DESCRIPTION, parts.length > 1 ? PercentText.decodeComment(value) : "");
      } else {
        properties.put(parts[0], value);
      }
    }
    add(entries, name, maps, properties);
    return new MappingFile(entries);
  }

  private static void add(
      Map<String, Entry> entries, String name, List<String> maps, Map<String, String> properties) {
    if (!name.isEmpty()) {
      entries.putIfAbsent(name, new Entry(maps, properties));
    }
  }

  public Optional<Entry> find(String name) {
    return Optional.ofNullable(entries.get(name));
  }

  /** A copy with this mapping added, or replaced in place. */
  public MappingFile with(String name, Entry entry) {
    Map<String, Entry> changed = new LinkedHashMap<>(entries);
    changed.put(name, entry);
    return new MappingFile(changed);
  }

  public MappingFile without(String name) {
    Map<String, Entry> changed = new LinkedHashMap<>(entries);
    changed.remove(name);
    return new MappingFile(changed);
  }

  /** The text for the file. */
  public String text() {
    StringBuilder text = new StringBuilder();
    entries.forEach(
        (name, entry) -> {
          text.append(name).append('\n');
          entry.properties().forEach((key, value) -> line(text, key, value));
          entry.maps().forEach(map -> line(text, "map", map));
          text.append('\n');
        });
    return text.toString();
  }

  private static void line(StringBuilder text, String key, String value) {
    text.append('\t')
        .append(key)
        .append(' ')
        .append(key.equals(DESCRIPTION) ? PercentText.encode(value) : value)
        .append('\n');
  }
}
