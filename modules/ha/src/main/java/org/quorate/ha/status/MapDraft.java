package org.quorate.ha.status;

import java.util.AbstractMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.tree.Entry;

/**
 * A working copy of a map in ascending order, for a round that replaces a few of thousands of
 * values. Nothing is copied until a value differs, and {@link Values#sorted} of an unchanged draft
 * is the original. Only {@link #reset} changes the keys.
 */
public final class MapDraft<K extends Comparable<K>, V> extends AbstractMap<K, V> {
  /** Replaced by a copy at the first change while it is {@link #shared}. */
  private OrderedMap<K, V> content;

  /** Whether others may hold {@link #content}; false from a change until {@link #snapshot}. */
  private boolean shared = true;

  public MapDraft(Map<K, V> original) {
    content = OrderedMap.of(Values.sorted(original));
  }

  /** Replaces all keys and values. */
  public void reset(Map<K, V> other) {
    content = OrderedMap.of(Values.sorted(other));
    shared = true;
  }

  OrderedMap<K, V> snapshot() {
    shared = true;
    return content;
  }

  /** Replaces the value of a key that exists. */
  @Override
  public @Nullable V put(K key, V value) {
    V before = content.get(key);
    if (!Objects.equals(before, value)) {
      content = shared ? content.copy() : content;
      shared = false;
      content.set(key, value);
    }
    return before;
  }

  @Override
  public void replaceAll(BiFunction<? super K, ? super V, ? extends V> change) {
    forEach((key, value) -> put(key, change.apply(key, value)));
  }

  @Override
  public Set<Entry<K, V>> entrySet() {
    return content.entrySet();
  }

  @Override
  public @Nullable V get(Object key) {
    return content.get(key);
  }

  @Override
  public int size() {
    return content.size();
  }

  @Override
  public boolean containsKey(Object key) {
    return content.containsKey(key);
  }

  @Override
  public void forEach(BiConsumer<? super K, ? super V> action) {
    content.forEach(action);
  }

  /**
   * Whether both have the same keys; in constant time for versions of maps that were compared
   * before.
   */
  public boolean hasKeysOf(Map<K, ?> other) {
    return content.hasKeysOf(OrderedMap.of(Values.sorted(other)));
  }
}
