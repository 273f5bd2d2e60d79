package org.quorate.ha.status;

import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Unmodifiable copies that iterate in ascending order, the order in which the HA manager processes
 * everything.
 */
public final class Values {
  private Values() {}

  /** Uses hash lookup: with many services, lookups are far more frequent than copies. */
  @SuppressWarnings("unchecked")
  public static <K extends Comparable<K>, V> Map<K, V> sorted(Map<K, V> map) {
    Map.Entry<K, V>[] entries = map.entrySet().toArray(new Map.Entry[0]);
    Arrays.sort(entries, Map.Entry.comparingByKey()); // linear when it is in order already
    Map<K, V> copy = LinkedHashMap.newLinkedHashMap(entries.length);
    for (Map.Entry<K, V> entry : entries) {
      copy.put(entry.getKey(), entry.getValue());
    }
    return Collections.unmodifiableMap(copy);
  }
}
