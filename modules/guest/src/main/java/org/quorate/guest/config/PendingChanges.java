package org.quorate.guest.config;

import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The pending changes, which apply at the guest's next start.
 *
 * @param values new values
 * @param deletes options to remove
 * @param forced the removed options whose disk is freed instead of kept as unused; the file marks
 *     them with '!'
 */
public record PendingChanges(
    SortedMap<String, String> values, SortedSet<String> deletes, SortedSet<String> forced) {
  public PendingChanges(SortedMap<String, String> values, SortedSet<String> deletes) {
    this(values, deletes, new TreeSet<>());
  }

  public boolean isEmpty() {
    return values.isEmpty() && deletes.isEmpty();
  }

  /** Whether this option has a pending change. */
  public boolean concerns(String key) {
    return values.containsKey(key) || deletes.contains(key);
  }

  /** {@code now} as it will be after the next start. */
  public Map<String, String> over(Map<String, String> now) {
    SortedMap<String, String> then = new TreeMap<>(now);
    deletes.forEach(then::remove);
    then.putAll(values);
    return then;
  }

  /** A copy with this value pending. */
  public PendingChanges with(String key, String value) {
    PendingChanges changed = without(key);
    changed.values.put(key, value);
    return changed;
  }

  /**
   * A copy with this option's removal pending.
   *
   * @param force whether to free its disk
   */
  public PendingChanges deleting(String key, boolean force) {
    PendingChanges changed = without(key);
    changed.deletes.add(key);
    if (force) {
      changed.forced.add(key);
    }
    return changed;
  }

  /** A copy without a pending change of this option. */
  public PendingChanges without(String key) {
    PendingChanges changed =
        new PendingChanges(new TreeMap<>(values), new TreeSet<>(deletes), new TreeSet<>(forced));
    changed.values.remove(key);
    changed.deletes.remove(key);
    changed.forced.remove(key);
    return changed;
  }
}
