package org.quorate.guest.config;

import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Changes that wait for the guest's next start.
 *
 * @param values new values
 * @param deletes options to be taken away
 * @param forced those of them whose disk is to be freed instead of kept as unused; the file marks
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

  /** Whether something waits for this option. */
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

  /** With this value to come. */
  public PendingChanges with(String key, String value) {
    PendingChanges changed = without(key);
    changed.values.put(key, value);
    return changed;
  }

  /**
   * With this option to go.
   *
   * @param force whether its disk is to be freed
   */
  public PendingChanges deleting(String key, boolean force) {
    PendingChanges changed = without(key);
    changed.deletes.add(key);
    if (force) {
      changed.forced.add(key);
    }
    return changed;
  }

  /** With nothing waiting for this option. */
  public PendingChanges without(String key) {
    PendingChanges changed =
        new PendingChanges(new TreeMap<>(values), new TreeSet<>(deletes), new TreeSet<>(forced));
    changed.values.remove(key);
    changed.deletes.remove(key);
    changed.forced.remove(key);
    return changed;
  }
}
