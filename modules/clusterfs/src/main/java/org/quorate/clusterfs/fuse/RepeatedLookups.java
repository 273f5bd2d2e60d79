package org.quorate.clusterfs.fuse;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.quorate.clusterfs.Errno;

/**
 * Keeps ESTALE from reaching a program. The kernel answers it by looking the path up again, but
 * only once in each system call. If the file of that lookup is removed too, it is reported absent.
 */
final class RepeatedLookups {
  /** A thread that ends is not reported, so the oldest entries are dropped. */
  private static final int THREADS_MAX = 1024;

  private static final long NOT_YET = 0;

  /** When the check of a cached name fails, the kernel drops the name and asks once more. */
  private static final long MISSED_ONCE = -1;

  /** For each thread that was sent ESTALE, the file that its next lookup found. */
  private final SequencedMap<Integer, Long> found = new LinkedHashMap<>();

  /** The error for a request about a node that is gone. */
  synchronized Errno gone(Requester thread, long node) {
    Long repeated = found.remove(thread.pid());
    if (repeated != null && repeated == node) {
      return Errno.ENOENT;
    }
    if (thread.pid() != 0) {
      found.put(thread.pid(), NOT_YET);
    }
    if (found.size() > THREADS_MAX) {
      found.pollFirstEntry();
    }
    return Errno.ESTALE;
  }

  /** Records a lookup that found a file, and returns whether it is the repeated one. */
  synchronized boolean foundFile(Requester thread, long node) {
    boolean repeated =
        found.replace(thread.pid(), NOT_YET, node)
            || found.replace(thread.pid(), MISSED_ONCE, node);
    if (!repeated) {
      ended(thread);
    }
    return repeated;
  }

  /** Records a request that failed otherwise, such as a lookup that found nothing. */
  synchronized void failed(Requester thread) {
    if (!found.replace(thread.pid(), NOT_YET, MISSED_ONCE)) {
      ended(thread);
    }
  }

  /** The thread's system call is over. */
  synchronized void ended(Requester thread) {
    found.remove(thread.pid());
  }
}
