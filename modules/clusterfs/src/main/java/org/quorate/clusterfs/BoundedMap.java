package org.quorate.clusterfs;

import java.util.LinkedHashMap;
import java.util.Map;

/** A map that evicts its eldest entry when it exceeds a size limit. Not thread-safe. */
public final class BoundedMap<K, V> extends LinkedHashMap<K, V> {
  private static final long serialVersionUID = 1L;

  private final int max;

  public BoundedMap(int max) {
    this.max = max;
  }

  @Override
  protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
    return size() > max;
  }
}
