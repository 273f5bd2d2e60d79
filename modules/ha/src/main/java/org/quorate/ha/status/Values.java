package org.quorate.ha.status;

import java.util.Map;
import java.util.function.Function;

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
  public static <K extends Comparable<K>, V> Map<K, V> sorted(Map<K, V> map) {
    return map instanceof MapDraft<K, V> draft ? draft.snapshot() : OrderedMap.of(map);
  }

  /**
   * Applies a pure function to a map. For a result of {@link #sorted} or an unchanged {@link
   * MapDraft}, it runs only once.
   *
   * @param derivation a constant, because it is the key of its result
   */
  public static <K extends Comparable<K>, V, T> T derived(
      Map<K, V> map, Function<Map<K, V>, T> derivation) {
    Map<K, V> fixed = map instanceof MapDraft<K, V> draft ? draft.snapshot() : map;
    return fixed instanceof OrderedMap<K, V> ordered
        ? ordered.derived(derivation)
        : derivation.apply(map);
  }

  /** As {@link #sorted}, with other values; it shares the keys of a sorted map. */
  public static <K extends Comparable<K>, V, T> Map<K, T> mapped(
      Map<K, V> map, Function<V, T> change) {
    return OrderedMap.of(sorted(map)).mapped(change);
  }

  /** As {@link Map#copyOf}, but a result of {@link #sorted} is returned as it is. */
  public static <K, V> Map<K, V> unmodifiable(Map<K, V> map) {
    return map instanceof OrderedMap<K, V> ? map : Map.copyOf(map);
  }
}
