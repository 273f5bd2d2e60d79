package org.quorate.guest.bulk;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import org.quorate.guest.config.Startup;
import org.quorate.model.VmId;

/**
 * Whose turn it is as the guests of a node are started, or shut down, together.
 *
 * <pre>
 * | the guest before     | same order, no pause | else
 * | waits                | wait                 | wait
 * | is under way         | begin                | wait
 * | has failed           | begin                | begin
 * | is done, in pause    | begin                | wait
 * | is done, pause over  | begin                | begin
 * </pre>
 *
 * <p>Every guest before it has to let it pass, and no more guests than there are workers are under
 * way. A start has the pause that {@code up} names; a shutdown has none.
 */
public record BulkScheduler(List<Turn> turns, int workers) {
  /** How far a guest is. */
  public enum State {
    WAITING,
    UNDER_WAY,
    DONE,
    FAILED
  }

  /**
   * One guest's turn.
   *
   * @param place guests of the same place go together
   * @param pauseMs after it is done, for those behind it
   * @param endedMs when it was done, by the clock of {@link #step}
   */
  public record Turn(VmId vmid, long place, long pauseMs, State state, long endedMs) {
    private Turn in(State now, long atMs) {
      return new Turn(vmid, place, pauseMs, now, atMs);
    }
  }

  /** What happened. */
  public sealed interface Input {
    /** Time passed. */
    record Look() implements Input {}

    /** A guest that was begun is started, or has shut down; or that failed. */
    record Ended(VmId vmid, boolean well) implements Input {}
  }

  /**
   * What follows.
   *
   * @param begin guests to begin with now
   * @param lookAtMs when to look again although none has ended; empty when only an end matters
   */
  public record Step(BulkScheduler next, List<VmId> begin, OptionalLong lookAtMs) {
    public Step {
      begin = List.copyOf(begin);
    }
  }

  public BulkScheduler {
    turns = List.copyOf(turns);
  }

  /** By order, then by id; those without an order last. */
  public static BulkScheduler toStart(SortedMap<VmId, Startup> guests, int workers) {
    List<Turn> turns = new ArrayList<>();
    guests.forEach(
        (vmid, startup) ->
            turns.add(
                new Turn(vmid, startup.place(), startup.upSeconds() * 1000L, State.WAITING, 0)));
    turns.sort(Comparator.comparingLong(Turn::place).thenComparing(Turn::vmid));
    return new BulkScheduler(turns, workers);
  }

  /** In the reverse of {@link #toStart}. */
  public static BulkScheduler toShutDown(SortedMap<VmId, Startup> guests, int workers) {
    List<Turn> turns = new ArrayList<>();
    guests.forEach(
        (vmid, startup) -> turns.add(new Turn(vmid, -startup.place(), 0, State.WAITING, 0)));
    turns.sort(
        Comparator.comparingLong(Turn::place)
            .thenComparing(Comparator.comparing(Turn::vmid).reversed()));
    return new BulkScheduler(turns, workers);
  }

  /** Whether every guest had its turn. */
  public boolean isOver() {
    return turns.stream().allMatch(t -> t.state() == State.DONE || t.state() == State.FAILED);
  }

  /** Takes what happened, and says who begins. */
  public Step step(Input input, long nowMs) {
    List<Turn> now = new ArrayList<>(turns);
    if (input instanceof Input.Ended(VmId vmid, boolean well)) {
      now.replaceAll(
          turn ->
              turn.vmid().equals(vmid) && turn.state() == State.UNDER_WAY
                  ? turn.in(well ? State.DONE : State.FAILED, nowMs)
                  : turn);
    }
    List<VmId> begin = new ArrayList<>();
    long underWay = now.stream().filter(turn -> turn.state() == State.UNDER_WAY).count();
    long passFromMs = Long.MIN_VALUE; // when the guests of other places, and all pauses, let pass
    long placeFromMs = Long.MIN_VALUE; // the same for guests of the place that is looked at
    OptionalLong look = OptionalLong.empty();
    for (int i = 0; i < now.size() && underWay < workers; i++) {
      Turn turn = now.get(i);
      if (i > 0 && turn.place() != now.get(i - 1).place()) {
        placeFromMs = passFromMs;
      }
      if (turn.state() == State.WAITING) {
        if (placeFromMs > nowMs) {
          look = placeFromMs == Long.MAX_VALUE ? look : OptionalLong.of(placeFromMs);
          break;
        }
        turn = turn.in(State.UNDER_WAY, nowMs);
        now.set(i, turn);
        begin.add(turn.vmid());
        underWay++;
      }
      long passes = passes(turn);
      passFromMs = Math.max(passFromMs, passes);
      placeFromMs = turn.pauseMs() == 0 ? placeFromMs : Math.max(placeFromMs, passes);
    }
    return new Step(new BulkScheduler(now, workers), begin, look);
  }

  /** When a guest lets those behind it pass. */
  private static long passes(Turn turn) {
    return switch (turn.state()) {
      case WAITING, UNDER_WAY -> Long.MAX_VALUE;
      case DONE -> turn.endedMs() + turn.pauseMs();
      case FAILED -> Long.MIN_VALUE;
    };
  }
}
