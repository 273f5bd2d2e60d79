package org.quorate.ha.status;

import java.util.AbstractMap;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Unmodifiable copies that iterate in ascending order, the order in which the HA manager processes
 * everything.
 */
public final class Values {
  private Values() {}

  /**
   * Uses hash lookup: with many services, lookups are far more frequent than copies. A result of
   * this method is returned as it is.
   */
  @SuppressWarnings("unchecked")
  public static <K extends Comparable<K>, V> Map<K, V> sorted(Map<K, V> map) {
    if (map instanceof Sorted<K, V>) {
      return map;
    }
    Map.Entry<K, V>[] entries = map.entrySet().toArray(new Map.Entry[0]);
    Arrays.sort(entries, Map.Entry.comparingByKey()); // linear when it is in order already
    Map<K, V> copy = LinkedHashMap.newLinkedHashMap(entries.length);
    for (Map.Entry<K, V> entry : entries) {
      copy.put(entry.getKey(), entry.getValue());
    }
    return new Sorted<>(Collections.unmodifiableMap(copy));
  }

  /** Marks a map that is in order and that nothing can change. */
  private static final class Sorted<K, V> extends AbstractMap<K, V> {
    private final Map<K, V> map;

    Sorted(Map<K, V> map) {
      this.map = map;
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
      return map.entrySet();
    }

    @Override
    public Set<K> keySet() {
      return map.keySet();
    }

    @Override
    public Collection<V> values() {
      return map.values();
    }

    @Override
    public @Nullable V get(Object key) {
      return map.get(key);
    }

    @Override
    public boolean containsKey(Object key) {
      return map.containsKey(key);
    }

    @Override
    public void forEach(BiConsumer<? super K, ? super V> action) {
      map.forEach(action);
    }
  }
}
