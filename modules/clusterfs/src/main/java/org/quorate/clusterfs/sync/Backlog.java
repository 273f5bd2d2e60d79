package org.quorate.clusterfs.sync;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.quorate.clusterfs.sync.MessageQueue.Queued;
import org.quorate.model.InvalidInput;

/**
 * The changes delivered after the states and not yet applied, in order, and the leader's decisions
 * about them.
 */
final class Backlog {
  /** A decision of the leader of a group with epochs. */
  sealed interface LeaderDecision {
    /** Opens or closes the gate for changes from this point on. */
    record Pass(Gate gate, byte[] payload) implements LeaderDecision {}

    /** The order of the changes up to this place. */
    record Order(ChangePosition upTo) implements LeaderDecision {}
  }

  private record Placed(Queued change, ChangePosition place) {}

  /** Delivered and not yet dequeued; their places are consecutive. */
  private final Deque<Placed> changes = new ArrayDeque<>();

  /** The leader's decisions that have not been processed yet. */
  private final Deque<LeaderDecision> decisions = new ArrayDeque<>();

  /** The place of the last change delivered in this round. */
  private ChangePosition last = ChangePosition.START;

  /** The place up to which the leader has confirmed the order; monotonic within a round. */
  private ChangePosition ordered = ChangePosition.START;

  /** The position of the last change that was taken out to be applied; 0 in a new round. */
  private long taken;

  void add(Queued change) {
    if (changes.size() >= MessageQueue.MAX) {
      throw new InvalidInput(
          "the limit of "
              + MessageQueue.MAX
              + " queued messages was exceeded while this node was receiving /etc/pve from the leader node");
    }
    last = last.then(change);
    changes.add(new Placed(change, last));
  }

  void add(LeaderDecision decision) {
    if (decisions.size() >= MessageQueue.MAX) {
      throw new InvalidInput("the leader node sent more messages than this node can queue");
    }
    decisions.add(decision);
  }

  int size() {
    return changes.size() + decisions.size();
  }

  Optional<LeaderDecision> nextDecision() {
    return Optional.ofNullable(decisions.poll());
  }

  /** The place of the last change that was delivered. */
  ChangePosition last() {
    return last;
  }

  /** How many of the round's changes were taken out to be applied. */
  long taken() {
    return taken;
  }

  Optional<Queued> next() {
    Placed next = changes.poll();
    if (next == null) {
      return Optional.empty();
    }
    taken = next.place().position();
    return Optional.of(next.change());
  }

  /** The next change whose order is known. */
  Optional<Queued> nextOrdered() {
    return hasOrdered() ? next() : Optional.empty();
  }

  boolean hasOrdered() {
    Placed first = changes.peek();
    return first != null && first.place().position() <= ordered.position();
  }

  /**
   * Confirms the order up to this place. Returns false, without advancing, if this node was
   * delivered different changes.
   */
  boolean order(ChangePosition upTo) {
    if (upTo.equals(last)) {
      ordered = upTo;
      return true;
    }
    Iterator<Placed> latest = changes.descendingIterator();
    while (latest.hasNext()) {
      ChangePosition place = latest.next().place();
      if (place.position() <= upTo.position()) {
        boolean same = place.equals(upTo);
        ordered = same ? place : ordered;
        return same;
      }
    }
    return false;
  }

  /** Resets the backlog and returns the changes that were not applied. */
  List<Queued> forget() {
    List<Queued> left = changes.stream().map(Placed::change).toList();
    changes.clear();
    decisions.clear();
    last = ChangePosition.START;
    ordered = ChangePosition.START;
    taken = 0;
    return left;
  }
}
