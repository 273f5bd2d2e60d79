package org.quorate.notifications.queue;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.notifications.Notification;

/**
 * A queued notification and the progress of its delivery. Times are milliseconds since 1970.
 *
 * @param delivered the targets that have it
 * @param errors why the last attempt failed, by target
 * @param attempts how often a node has begun to send it
 * @param sender the node of the last attempt; empty text before the first
 * @param sending whether that attempt has not ended
 * @param changedMs when the last attempt began or ended
 */
public record Delivery(
    Notification notification,
    Set<String> delivered,
    Map<String, Message> errors,
    int attempts,
    String sender,
    boolean sending,
    long changedMs) {
  private static final Duration FIRST_RETRY = Duration.ofSeconds(5);
  private static final Duration LAST_RETRY = Duration.ofMinutes(5);

  /** Longer than the timeouts of a dozen targets: a sender that takes longer is stuck. */
  private static final Duration STUCK = Duration.ofMinutes(5);

  private static final Duration LIFETIME = Duration.ofDays(1);

  public Delivery {
    Objects.requireNonNull(notification); // a damaged file may lack it
    delivered = Set.copyOf(delivered);
    errors = Map.copyOf(errors);
  }

  static Delivery of(Notification notification) {
    return new Delivery(notification, Set.of(), Map.of(), 0, "", false, 0);
  }

  /**
   * Whether a node should make the next attempt now. The nodes take turns, because a target may be
   * unreachable from only one.
   *
   * @param senders the nodes that can send, in the same order on every node
   */
  boolean isDue(NodeName node, List<NodeName> senders, long nowMs) {
    if (sending && sender.equals(node.value())) {
      return true; // the attempt was interrupted: a node makes one at a time
    }
    if (senders.isEmpty() || !senders.get(attempts % senders.size()).equals(node)) {
      return false;
    }
    long waitedMs = Math.abs(nowMs - changedMs); // the clock may have been set back
    if (sending) {
      boolean gone = senders.stream().noneMatch(other -> other.value().equals(sender));
      return gone || waitedMs > STUCK.toMillis();
    }
    return attempts == 0
        || waitedMs
            >= Math.min(
                LAST_RETRY.toMillis(), FIRST_RETRY.toMillis() << Math.min(attempts - 1, 10));
  }

  Delivery begun(NodeName node, long nowMs) {
    return new Delivery(notification, delivered, errors, attempts + 1, node.value(), true, nowMs);
  }

  Delivery deliveredTo(String target) {
    Set<String> more = new HashSet<>(delivered);
    more.add(target);
    return new Delivery(notification, more, errors, attempts, sender, sending, changedMs);
  }

  Delivery failed(Map<String, Message> reasons, long nowMs) {
    return new Delivery(notification, delivered, reasons, attempts, sender, false, nowMs);
  }

  /** The attempts prove that time has passed: the clock of either node may be wrong. */
  boolean hasExpired(long nowMs) {
    return isOld(nowMs) && attempts >= LIFETIME.dividedBy(LAST_RETRY);
  }

  boolean isOld(long nowMs) {
    return nowMs - notification.time() * 1000 > LIFETIME.toMillis();
  }
}
