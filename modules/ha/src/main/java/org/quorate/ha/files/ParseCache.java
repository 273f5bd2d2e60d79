package org.quorate.ha.files;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Caches the last value parsed from a text, since most files of a healthy cluster do not change
 * between rounds. Thread-safe.
 *
 * @param <K> the text, and anything else the value depends on
 * @param <V> an immutable value
 */
public final class ParseCache<K, V> {
  private record Last<K, V>(K key, V value) {}

  /** The last text and its value; null = none yet. */
  private volatile @Nullable Last<K, V> last;

  /** Returns the cached value if the text is unchanged, and parses the text otherwise. */
  public V of(K key, Function<K, V> parse) {
    Last<K, V> before = last;
    if (before != null && before.key.equals(key)) {
      return before.value;
    }
    V value = parse.apply(key);
    last = new Last<>(key, value);
    return value;
  }

  /** Caches a value that was just written as this text, without parsing. */
  public void remember(K key, V value) {
    last = new Last<>(key, value);
  }
}
