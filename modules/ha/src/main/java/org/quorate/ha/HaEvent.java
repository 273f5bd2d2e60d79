package org.quorate.ha;

import java.util.AbstractMap;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.quorate.clusterfs.tree.Entry;

/**
 * A state change, decision or problem of the HA manager. Adapters log it.
 *
 * @param event name, such as {@code service_state}, {@code node_state}, {@code problem}
 * @param fields the event's attributes, in display order
 */
public record HaEvent(String event, Map<String, Object> fields) {
  public HaEvent {
    fields =
        fields instanceof Pairs ? fields : Collections.unmodifiableMap(new LinkedHashMap<>(fields));
  }

  /** An event with alternating names and values. */
  public static HaEvent of(String event, Object... namesAndValues) {
    return new HaEvent(event, new Pairs(namesAndValues));
  }

  public static HaEvent problem(String code, Object... namesAndValues) {
    HaEvent rest = of("problem", namesAndValues);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("code", code);
    fields.putAll(rest.fields);
    return new HaEvent("problem", fields);
  }

  @Override
  public String toString() {
    StringBuilder out = new StringBuilder(event);
    fields.forEach((name, value) -> out.append(' ').append(name).append('=').append(value));
    return out.toString();
  }

  /** Makes the map only when it is read, which a forecast hardly ever does. */
  private static final class Pairs extends AbstractMap<String, Object> {
    private final Object[] namesAndValues;

    Pairs(Object[] namesAndValues) {
      this.namesAndValues = namesAndValues;
    }

    @Override
    public Set<Entry<String, Object>> entrySet() {
      Map<String, Object> fields = new LinkedHashMap<>();
      for (int i = 0; i < namesAndValues.length; i += 2) {
        fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
      }
      return Collections.unmodifiableMap(fields).entrySet();
    }
  }
}
