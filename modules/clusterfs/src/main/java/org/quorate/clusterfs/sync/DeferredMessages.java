package org.quorate.clusterfs.sync;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.quorate.clusterfs.Member;
import org.quorate.clusterfs.sync.MessageQueue.Queued;

/**
 * Messages that arrived during a round and wait for its end, and the local messages that must not
 * be resent.
 */
final class DeferredMessages {
  private final Member self;
  private final Requests requests;
  private final MessageQueue queue = new MessageQueue();

  /**
   * Counts of this node's own messages that may have been applied elsewhere: not to be sent again.
   * Cleared when the queue is sent again or forgotten.
   */
  private final Set<Long> doubted = new HashSet<>();

  DeferredMessages(Member self, Requests requests) {
    this.self = self;
    this.requests = requests;
  }

  int size() {
    return queue.size();
  }

  void add(Queued queued) {
    queue.add(queued);
  }

  /**
   * A member that left may already have applied these messages. Their outcome is unknown: callers
   * are told so, and the messages are not sent again.
   *
   * @param repeatable applying a message twice does no harm, so those without a caller are resent
   */
  void doubtOwn(boolean repeatable) {
    for (long count : queue.countsOf(self)) {
      if (requests.unknown(count) || !repeatable) {
        doubted.add(count);
      }
    }
  }

  /** Drains the queue, and returns this node's own messages that must be resent, in order. */
  List<Queued> takeOwn() {
    List<Queued> own =
        queue.drain().stream()
            .filter(queued -> queued.sender().equals(self))
            .filter(queued -> !doubted.contains(queued.message().count()))
            .toList();
    doubted.clear();
    return own;
  }

  /** Drains the queue, in order. */
  List<Queued> take() {
    return queue.drain();
  }

  void forget() {
    queue.clear();
    doubted.clear();
  }
}
