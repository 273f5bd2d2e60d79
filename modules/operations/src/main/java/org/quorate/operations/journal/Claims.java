package org.quorate.operations.journal;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.quorate.operations.journal.PendingOperation.State;

/** Tracks who in this process works on each record, and serializes the changes of a record. */
final class Claims {
  /** Records share this many locks, so that the number of locks is bounded. */
  private static final int LOCKS = 64;

  /** A change of a record's file. */
  interface Change<E extends Exception> {
    void run() throws E;
  }

  /** By record ID; an entry exists from {@link #claim} to {@link #release}. */
  private final Map<String, State> claims = new ConcurrentHashMap<>();

  /** The claimed records that were changed since they were claimed. */
  private final Set<String> changed = ConcurrentHashMap.newKeySet();

  private final List<Object> locks = Stream.generate(Object::new).limit(LOCKS).toList();

  private Object lock(String id) {
    return locks.get(Math.floorMod(id.hashCode(), LOCKS));
  }

  /** Returns false if the record is claimed already. */
  boolean claim(String id, State state) {
    synchronized (lock(id)) {
      return claims.putIfAbsent(id, state) == null;
    }
  }

  void release(String id) {
    synchronized (lock(id)) {
      claims.remove(id);
      changed.remove(id);
    }
  }

  State state(String id) {
    return claims.getOrDefault(id, State.WAITING);
  }

  <E extends Exception> void change(String id, Change<E> change) throws E {
    synchronized (lock(id)) {
      if (claims.containsKey(id)) {
        changed.add(id);
      }
      change.run();
    }
  }

  /** Applies a change only if no other was made since the record was claimed. */
  void changeIfUnchanged(String id, Change<IOException> change) throws IOException {
    synchronized (lock(id)) {
      if (!changed.contains(id)) {
        change.run();
      }
    }
  }
}
