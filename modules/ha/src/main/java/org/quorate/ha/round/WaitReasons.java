package org.quorate.ha.round;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.ha.status.StartReport;
import org.quorate.model.Message;
import org.quorate.model.ServiceId;

/**
 * Decides which start obstacles go into the cluster log. The first one is often not the one that
 * lasts: after a boot a guest waits for quorate-api for a moment, and then for its storage.
 */
public final class WaitReasons {
  /** The limit per wait; a reason that contains a changing number must not flood the log. */
  static final int LOGGED_MAX = 4;

  /** The reasons that were logged of each guest, until it no longer waits. */
  private final Map<ServiceId, Set<Message>> logged = new HashMap<>();

  /** The guests that wait for a reason which has not been logged yet, with that reason. */
  public SortedMap<ServiceId, Message> news(StartReport report) {
    logged.keySet().retainAll(report.waiting());
    SortedMap<ServiceId, Message> news = new TreeMap<>();
    for (ServiceId sid : report.waiting()) {
      Set<Message> its = logged.computeIfAbsent(sid, first -> new HashSet<>());
      Message reason = report.obstacles().get(sid);
      if (reason != null && its.size() < LOGGED_MAX && its.add(reason)) {
        news.put(sid, reason);
      }
    }
    return news;
  }
}
