package org.quorate.clusterfs.machine;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.clusterfs.Now;
import org.quorate.clusterfs.sync.GroupMachine;
import org.quorate.clusterfs.sync.SentRequest;
import org.quorate.clusterfs.wire.Revision;
import org.quorate.clusterfs.wire.TreeMessage;
import org.quorate.tree.batch.BatchFormat;
import org.quorate.tree.batch.Steps;

/**
 * This node's pending batches. A batch is one message, which is valid only in the round in which it
 * was sent, and only if all members of that round support batches. So it waits while a round is
 * undecided, and waits again if its round ended before it took effect.
 */
final class Batches {
  /** One request. */
  private static final class Own {
    final Steps steps;
    final byte[] encoded;

    /** Whether its message is in flight; cleared if it must be resent. */
    boolean sent;

    Own(Steps steps) {
      this.steps = steps;
      this.encoded = BatchFormat.encode(steps);
    }
  }

  /** By request, oldest first; an entry is removed when its request completes. */
  private final Map<Long, Own> all = new LinkedHashMap<>();

  void add(long id, Steps steps) {
    all.put(id, new Own(steps));
  }

  /** Sends the waiting batches, except those whose lock a member of 0.3.0 would not check. */
  void send(GroupMachine group, Now now) {
    all.forEach((id, own) -> {
      if (!own.sent && (own.steps.lock().isEmpty() || group.revision() != Revision.OF_0_3_0)) {
        own.sent = true;
        group.batch(new SentRequest(id, TreeMessage.BATCH, own.encoded), now);
      }
    });
  }

  boolean hasUnsent() {
    return !all.isEmpty() && all.values().stream().anyMatch(own -> !own.sent);
  }

  /** The requests that wait to be sent. */
  Map<Long, Steps> unsent() {
    Map<Long, Steps> waiting = new LinkedHashMap<>();
    all.forEach((id, own) -> {
      if (!own.sent) {
        waiting.put(id, own.steps);
      }
    });
    return waiting;
  }

  void ended(long id) {
    all.remove(id);
  }

  /** Filters the batches out of the requests to resend: the new members may not support them. */
  List<SentRequest> takeBack(List<SentRequest> again) {
    List<SentRequest> others = new ArrayList<>();
    for (SentRequest sent : again) {
      Own own = all.get(sent.id());
      if (own == null) {
        others.add(sent);
      } else {
        own.sent = false;
      }
    }
    return others;
  }
}
