package org.quorate.clusterfs;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The database changes that wait for the next transaction, keeping only the latest for each row.
 * Deferrable changes ({@link Command.PersistLater}) do not trigger a transaction.
 */
public final class PendingRows {
  private final Map<Object, RowChange> changes = new LinkedHashMap<>();
  private boolean wanted;

  /** Queues changes that require a transaction. */
  public void now(List<RowChange> rows) {
    later(rows);
    wanted = true;
  }

  /** Queues changes for whenever the next transaction occurs. */
  public void later(List<RowChange> rows) {
    for (RowChange change : rows) {
      changes.remove(row(change)); // keep the latest last: an epoch record refers to the root row
      changes.put(row(change), change);
    }
  }

  /** Whether there must be a transaction now. */
  public boolean wanted() {
    return wanted;
  }

  public int size() {
    return changes.size();
  }

  /** Removes and returns the changes for the next transaction. */
  public List<RowChange> take() {
    List<RowChange> all = List.copyOf(changes.values());
    changes.clear();
    wanted = false;
    return all;
  }

  private static Object row(RowChange change) {
    return switch (change) {
      case RowChange.Put put -> put.row().inode();
      case RowChange.Remove remove -> remove.inode();
      case RowChange.Epoch epoch -> RowChange.Epoch.class;
    };
  }
}
