package org.quorate.ha.files;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Caches the last value parsed from a text, since most files of a healthy cluster do not change
 * between rounds. Thread-safe.
 *
 * @param <K> the text, and anything else the value depends on
 * @param <V> an immutable value
 */
public final class ParseCache<K, V> {
  private record Last<K, V>(K key, V value) {}

  private final int capacity;

  /** The last texts and their values, newest first. */
  private volatile List<Last<K, V>> recent = List.of();

  public ParseCache() {
    this(1);
  }

  /**
   * @param capacity how many texts are in use at a time
   */
  public ParseCache(int capacity) {
    this.capacity = capacity;
  }

  /** Returns the cached value if the text is unchanged, and parses the text otherwise. */
  public V of(K key, Function<K, V> parse) {
    for (Last<K, V> before : recent) {
      if (before.key.equals(key)) {
        return before.value;
      }
    }
    V value = parse.apply(key);
    remember(key, value);
    return value;
  }

  /** Caches a value that was just written as this text, without parsing. */
  public void remember(K key, V value) {
    recent =
        Stream.concat(Stream.of(new Last<>(key, value)), recent.stream()).limit(capacity).toList();
  }
}
