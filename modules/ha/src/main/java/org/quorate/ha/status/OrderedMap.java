package org.quorate.ha.status;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.tree.Entry;

/**
 * An immutable map in ascending order. The versions that a {@link MapDraft} makes of it share its
 * keys and their hash table.
 */
final class OrderedMap<K, V> extends AbstractMap<K, V> {
  /** Never changed; {@link #hasKeysOf} may replace it by an equal one. */
  private volatile Map<K, Integer> positions;

  private final SimpleImmutableEntry<K, V>[] entries;

  /** The results of {@link #derived}; filled by any thread. */
  private final Map<Object, Object> derived = Collections.synchronizedMap(new HashMap<>());

  /**
   * @param entries immutable, in order
   */
  private OrderedMap(Map<K, Integer> positions, SimpleImmutableEntry<K, V>[] entries) {
    this.positions = positions;
    this.entries = entries;
  }

  static <K extends Comparable<K>, V> OrderedMap<K, V> of(Map<K, V> map) {
    if (map instanceof OrderedMap<K, V> ordered) {
      return ordered;
    }
    List<SimpleImmutableEntry<K, V>> entries = new ArrayList<>(map.size());
    map.forEach((key, value) -> entries.add(new SimpleImmutableEntry<>(key, value)));
    entries.sort(Entry.comparingByKey()); // linear when it is in order already
    Map<K, Integer> positions = HashMap.newHashMap(entries.size());
    entries.forEach(entry -> positions.put(entry.getKey(), positions.size()));
    return new OrderedMap<>(positions, entries.toArray(OrderedMap.<K, V>array(entries.size())));
  }

  /** After the first comparison, both maps and their later versions share one table. */
  boolean hasKeysOf(OrderedMap<K, ?> other) {
    boolean same = positions.equals(other.positions);
    if (same) {
      positions = other.positions;
    }
    return same;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof OrderedMap<?, ?> ordered
        ? Arrays.equals(entries, ordered.entries)
        : super.equals(other);
  }

  @Override
  public int hashCode() {
    return entrySet().hashCode();
  }

  <T> OrderedMap<K, T> mapped(Function<V, T> change) {
    SimpleImmutableEntry<K, T>[] changed = array(entries.length);
    Arrays.setAll(
        changed,
        i -> new SimpleImmutableEntry<>(entries[i].getKey(), change.apply(entries[i].getValue())));
    return new OrderedMap<>(positions, changed);
  }

  @SuppressWarnings("unchecked") // the array never leaves this class
  private static <K, V> SimpleImmutableEntry<K, V>[] array(int length) {
    return (SimpleImmutableEntry<K, V>[]) new SimpleImmutableEntry<?, ?>[length];
  }

  /** A copy for {@link #set}. */
  OrderedMap<K, V> copy() {
    return new OrderedMap<>(positions, entries.clone());
  }

  /** Only for a copy that has not been published. */
  void set(K key, V value) {
    int position = Objects.requireNonNull(positions.get(key), "a draft's keys are fixed");
    entries[position] = new SimpleImmutableEntry<>(entries[position].getKey(), value);
  }

  @SuppressWarnings("unchecked") // each value was computed by its key
  <T> T derived(Function<Map<K, V>, T> derivation) {
    Object value = derived.get(derivation);
    if (value == null) {
      value = derivation.apply(this);
      derived.put(derivation, value);
    }
    return (T) value;
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Entry<K, V>> iterator() {
        return new Iterator<>() {
          private int next;

          @Override
          public boolean hasNext() {
            return next < entries.length;
          }

          @Override
          public Entry<K, V> next() {
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            return entries[next++];
          }
        };
      }

      @Override
      public int size() {
        return entries.length;
      }
    };
  }

  @Override
  public int size() {
    return entries.length;
  }

  @Override
  public @Nullable V get(Object key) {
    Integer position = positions.get(key);
    return position == null ? null : entries[position].getValue();
  }

  @Override
  public boolean containsKey(Object key) {
    return positions.containsKey(key);
  }

  @Override
  public void forEach(BiConsumer<? super K, ? super V> action) {
    for (SimpleImmutableEntry<K, V> entry : entries) {
      action.accept(entry.getKey(), entry.getValue());
    }
  }
}
