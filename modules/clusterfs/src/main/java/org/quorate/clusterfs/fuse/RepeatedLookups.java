package org.quorate.clusterfs.fuse;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.quorate.clusterfs.Attributes;
import org.quorate.clusterfs.Errno;

/**
 * Keeps ESTALE from reaching a program. The kernel answers it by looking the path up again, but
 * only once in each system call. If a node of that lookup is removed too, it is reported absent.
 */
final class RepeatedLookups {
  /** A thread that ends is not reported, so the oldest entries are dropped. */
  private static final int THREADS_MAX = 1024;

  private static final long NO_NODE = 0;

  private enum Stage {
    WALKING,
    /** When the check of a cached name fails, the kernel drops the name and asks once more. */
    MISSED_ONCE,
    AT_FILE
  }

  private record Walk(Stage stage, long lastNode) {}

  /** For each thread that was sent ESTALE, how far its next lookup has come. */
  private final SequencedMap<Integer, Walk> walks = new LinkedHashMap<>();

  /** The error for a request about a node that is gone. */
  synchronized Errno gone(Requester thread, long node) {
    Walk walk = walks.remove(thread.pid());
    if (walk != null && walk.lastNode() == node) {
      return Errno.ENOENT;
    }
    if (thread.pid() != 0) { // all threads outside the daemon's PID namespace have that number
      walks.put(thread.pid(), new Walk(Stage.WALKING, NO_NODE));
    }
    if (walks.size() > THREADS_MAX) {
      walks.pollFirstEntry();
    }
    return Errno.ESTALE;
  }

  /** Records a lookup that found a node, and returns whether it belongs to the repeated one. */
  synchronized boolean found(Requester thread, long node, Attributes.Kind kind) {
    Walk walk = walks.remove(thread.pid());
    if (walk == null || walk.stage() == Stage.AT_FILE || walk.lastNode() == node) {
      return false;
    }
    Stage stage = kind == Attributes.Kind.FILE ? Stage.AT_FILE : Stage.WALKING;
    walks.put(thread.pid(), new Walk(stage, node));
    return true;
  }

  /** Records a request that failed otherwise, such as a lookup that found nothing. */
  synchronized void failed(Requester thread) {
    Walk walk = walks.remove(thread.pid());
    if (walk != null && walk.stage() == Stage.WALKING) {
      walks.put(thread.pid(), new Walk(Stage.MISSED_ONCE, NO_NODE));
    }
  }

  /** The thread's system call is over. */
  synchronized void ended(Requester thread) {
    walks.remove(thread.pid());
  }
}
