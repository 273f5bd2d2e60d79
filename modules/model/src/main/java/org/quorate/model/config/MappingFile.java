package org.quorate.model.config;

import java.util.HashMap;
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
  static final String DESCRIPTION = "description";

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

  /** Reads a file below {@code /etc/pve}; empty text if it does not exist. */
  @FunctionalInterface
  public interface Texts<E extends Exception> {
    String of(String path) throws E;
  }

  /**
   * The files of a kind of mapping ({@code pci}, {@code usb} or {@code dir}), in the order of their
   * precedence. Proxmox VE has {@code directory.cfg}; 0.2.0 wrote {@code dir.cfg}.
   */
  public static List<String> paths(String kind) {
    return kind.equals("dir")
        ? List.of("mapping/dir.cfg", "mapping/directory.cfg")
        : List.of("mapping/" + kind + ".cfg");
  }

  /** The mappings in all {@link #paths} of a kind. */
  public static <E extends Exception> MappingFile read(String kind, Texts<E> texts) throws E {
    Map<String, Entry> entries = new LinkedHashMap<>();
    for (String path : paths(kind)) {
      parse(texts.of(path)).entries().forEach(entries::putIfAbsent);
    }
    return new MappingFile(entries);
  }

  /** Parses any text; {@link #notices} names what is skipped. */
  public static MappingFile parse(String text) {
    return new MappingFile(new MappingReader(text).entries());
  }

  /** What has no effect in one of the {@link #paths} of a kind. */
  public static <E extends Exception> List<FileNotice> notices(
      String kind, String path, Texts<E> texts) throws E {
    Map<String, String> defined = new HashMap<>();
    for (String earlier : paths(kind).subList(0, paths(kind).indexOf(path))) {
      parse(texts.of(earlier)).entries().keySet().forEach(name -> defined.put(name, earlier));
    }
    return new MappingReader(texts.of(path))
        .notices(defined).stream().map(notice -> notice.in(path)).toList();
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
    entries.forEach((name, entry) -> {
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
