package org.quorate.storage.image;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.NullNode;

/** Options of QEMU's block nodes (QMP reference, {@code BlockdevOptions}). */
public final class BlockOptions {
  /** As the value of {@code backing}: QEMU ignores the backing file in the image's header. */
  public static final Object NO_BACKING = NullNode.getInstance();

  /** Booleans in QMP; other options that take "on" are enumerations. */
  private static final Set<String> FLAGS = Set.of("read-only", "direct", "no-flush");

  private static final Set<String> NUMBERS = Set.of("size", "lun");

  private BlockOptions() {}

  /** The options as JSON, the only syntax that can express {@link #NO_BACKING}. */
  public static String json(Map<String, ?> options) {
    return JsonMapper.shared().writeValueAsString(options);
  }

  /** The options in place of a file name. */
  public static String fileName(Map<String, ?> options) {
    return "json:" + json(options);
  }

  /** Options in command line syntax, with dotted keys and text values, as QMP takes them. */
  public static Map<String, Object> nested(Map<String, ?> dotted) {
    Map<String, Object> nested = new LinkedHashMap<>();
    dotted.forEach((key, value) -> put(nested, List.of(key.split("\\.")), value));
    return nested;
  }

  @SuppressWarnings("unchecked") // only maps of this kind are put there
  private static void put(Map<String, Object> into, List<String> path, Object value) {
    String key = path.getFirst();
    if (path.size() > 1) {
      Object child = into.computeIfAbsent(key, absent -> new LinkedHashMap<String, Object>());
      put((Map<String, Object>) child, path.subList(1, path.size()), value);
    } else if (value instanceof String text && FLAGS.contains(key)) {
      into.put(key, text.equals("on"));
    } else if (value instanceof String text && NUMBERS.contains(key)) {
      into.put(key, Long.valueOf(text));
    } else {
      into.put(key, value);
    }
  }
}
