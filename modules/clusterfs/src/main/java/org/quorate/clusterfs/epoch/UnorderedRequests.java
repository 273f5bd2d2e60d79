package org.quorate.clusterfs.epoch;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.quorate.clusterfs.sync.SentRequest;

/**
 * Local requests whose messages were delivered in a round that ended before their order was known
 * here. The history of the next open epoch determines their outcome: they had no effect if it
 * contains no more changes of that round than this node had applied.
 */
final class UnorderedRequests {
  /**
   * A request, and this node's position at the time.
   *
   * @param version of the tree when the round ended
   */
  private record Left(SentRequest sent, Era era, long version) {}

  /** Grows when a round ends; emptied when an epoch opens or this node gives up. */
  private final List<Left> all = new ArrayList<>();

  int size() {
    return all.size();
  }

  void add(SentRequest sent, Era era, long version) {
    all.add(new Left(sent, era, version));
  }

  /**
   * Resolves the requests once an epoch of these members is open.
   *
   * @param unknown receives the ids of requests that may have taken effect
   * @return the requests that did not take effect and must be resent
   */
  List<SentRequest> decide(Round round, LongConsumer unknown) {
    List<SentRequest> again = new ArrayList<>();
    for (Left left : take()) {
      Optional<Boolean> more = round.past().holds(round.start(), left.era(), left.version() + 1);
      if (more.equals(Optional.of(false))) {
        again.add(left.sent());
      } else {
        unknown.accept(left.sent().id());
      }
    }
    return again;
  }

  void giveUp(LongConsumer unknown) {
    take().forEach(left -> unknown.accept(left.sent().id()));
  }

  private List<Left> take() {
    List<Left> taken = List.copyOf(all);
    all.clear();
    return taken;
  }
}
