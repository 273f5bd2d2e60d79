package org.quorate.clusterfs.sync;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.Outcome;

/** The local requests whose messages are in flight, by message count (section 3.5). */
final class Requests {
  /** An entry is removed when its message is delivered or fails, or its outcome becomes unknown. */
  private final TreeMap<Long, SentRequest> byCount = new TreeMap<>();

  private final RequestOutcomes outcomes;

  Requests(RequestOutcomes outcomes) {
    this.outcomes = outcomes;
  }

  int size() {
    return byCount.size();
  }

  void await(long count, SentRequest sent) {
    byCount.put(count, sent);
  }

  /** This count was delivered; requests with earlier counts complete with an unknown outcome. */
  void delivered(long count, Outcome outcome) {
    while (!byCount.isEmpty() && byCount.firstKey() <= count) {
      var first = byCount.pollFirstEntry();
      if (first.getKey() == count) {
        outcomes.answer(first.getValue().id(), outcome);
      } else {
        outcomes.unknown(first.getValue().id());
      }
    }
  }

  /** This count was not sent. */
  void failed(long count) {
    SentRequest sent = byCount.remove(count);
    if (sent != null) {
      outcomes.refused(sent.id(), Errno.EBUSY);
    }
  }

  /** This count can take effect only in the round that has ended, and did not here. */
  void unordered(long count) {
    SentRequest sent = byCount.remove(count);
    if (sent != null) {
      outcomes.unordered(sent);
    }
  }

  /** Other nodes may have applied this count; returns false if no caller waits for it. */
  boolean unknown(long count) {
    SentRequest sent = byCount.remove(count);
    if (sent != null) {
      outcomes.unknown(sent.id());
    }
    return sent != null;
  }

  /** Completes all requests with an unknown outcome. */
  void abandon() {
    List<SentRequest> all = new ArrayList<>(byCount.values());
    byCount.clear();
    all.forEach(sent -> outcomes.unknown(sent.id()));
  }
}
