package org.quorate.clusterfs.epoch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.quorate.clusterfs.Command;
import org.quorate.clusterfs.Command.Level;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.Outcome;

/** The requests of this node whose changes are applied here and not yet on enough disks. */
final class UnacknowledgedRequests {
  /** In change order, so that the first request that is not yet durable blocks those behind it. */
  private final Deque<PendingRequest> waiting = new ArrayDeque<>();

  private final Consumer<Command> out;

  UnacknowledgedRequests(Consumer<Command> out) {
    this.out = out;
  }

  int size() {
    return waiting.size();
  }

  /** The position of the first request's change; 0 without one in this epoch. */
  long oldestPosition() {
    return waiting.isEmpty() ? 0 : waiting.getFirst().position();
  }

  void add(PendingRequest request) {
    waiting.add(request);
  }

  /** Answers requests in order, up to the first that is not yet durable. */
  void answer(LongPredicate safe) {
    while (!waiting.isEmpty() && safe.test(waiting.getFirst().position())) {
      complete(waiting.removeFirst());
    }
  }

  /**
   * On a membership change, answers the failed requests: they changed nothing and need not be on
   * disk.
   */
  void answerRefused() {
    for (PendingRequest request : take()) {
      if (request.outcome() instanceof Outcome.Failed) {
        complete(request);
      } else {
        waiting.add(request);
      }
    }
  }

  /**
   * Resolves each change from the next leader's history: it is in that tree, it is not, or the
   * outcome is unknown.
   */
  void inherit(Round round) {
    for (PendingRequest request : take()) {
      Optional<Boolean> there = round.past().holds(round.start(), request.era(), request.version());
      if (there.isEmpty()) {
        unknown(request.id(), "the change is older than the cluster's record of past quorums");
      } else if (there.get()) {
        waiting.add(request.inherited());
      } else {
        out.accept(new Command.Complete(request.id(), new Outcome.Failed(Errno.EBUSY)));
      }
    }
  }

  void giveUp(String why) {
    answerRefused();
    take().forEach(request -> unknown(request.id(), why));
  }

  void unknown(long id, String why) {
    out.accept(
        new Command.LogLine(
            Level.WARN,
            "a change requested on this node may or may not have been applied: " + why));
    out.accept(new Command.Complete(id, new Outcome.Failed(Errno.EIO)));
  }

  private List<PendingRequest> take() {
    List<PendingRequest> all = new ArrayList<>(waiting);
    waiting.clear();
    return all;
  }

  private void complete(PendingRequest request) {
    out.accept(new Command.Complete(request.id(), request.outcome()));
  }
}
