package org.quorate.clusterfs.sync;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.quorate.clusterfs.sync.MessageQueue.Queued;
import org.quorate.model.InvalidInput;

/**
 * The changes that were delivered after the states and are not applied yet, in order, and what the
 * leader says of them.
 */
final class Backlog {
  /** Of the leader of a group with epochs. */
  sealed interface LeaderDecision {
    /** Changes are applied from here on, or not any more. */
    record Pass(Gate gate, byte[] payload) implements LeaderDecision {}

    /** The order of the changes up to this place. */
    record Order(ChangePosition upTo) implements LeaderDecision {}
  }

  private record Placed(Queued change, ChangePosition place) {}

  /** Delivered and not taken out yet; their places follow each other. */
  private final Deque<Placed> changes = new ArrayDeque<>();

  /** What the leader said and was not acted on yet. */
  private final Deque<LeaderDecision> decisions = new ArrayDeque<>();

  /** Of the last change that was delivered in this round. */
  private ChangePosition last = ChangePosition.START;

  /** Up to which the leader has told the order; never goes back within a round. */
  private ChangePosition ordered = ChangePosition.START;

  /** The position of the last change that was taken out to be applied; 0 in a new round. */
  private long taken;

  void add(Queued change) {
    if (changes.size() >= MessageQueue.MAX) {
      throw new InvalidInput(
          "more than " + MessageQueue.MAX + " messages are queued until the end of an update");
    }
    last = last.then(change);
    changes.add(new Placed(change, last));
  }

  void add(LeaderDecision decision) {
    if (decisions.size() >= MessageQueue.MAX) {
      throw new InvalidInput("the leader sent too many messages");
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
   * The order is known up to this place; false when this node was delivered other changes: then it
   * knows no more of the order than before.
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

  /** Begins anew and gives the changes that were not applied. */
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
