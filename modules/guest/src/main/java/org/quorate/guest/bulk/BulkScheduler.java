package org.quorate.guest.bulk;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import org.quorate.guest.Startup;
import org.quorate.model.VmId;

/**
 * Schedules the guests of a node in a bulk start or shutdown.
 *
 * <pre>
 * | the guest before     | same order, no pause | else
 * | waits                | wait                 | wait
 * | is in progress       | begin                | wait
 * | has failed           | begin                | begin
 * | is done, in pause    | begin                | wait
 * | is done, pause over  | begin                | begin
 * </pre>
 *
 * <p>A guest begins when no earlier guest blocks it and a worker is free. A start is followed by
 * the {@code up} delay; a shutdown has no delay.
 */
public record BulkScheduler(List<Turn> turns, int workers) {
  /** The progress of a guest. */
  public enum State {
    WAITING,
    UNDER_WAY,
    DONE,
    FAILED
  }

  /**
   * One guest's turn.
   *
   * @param place guests with the same value run in parallel
   * @param pauseMs the delay for later guests after it is done
   * @param endedMs when it was done, by the clock of {@link #step}
   */
  public record Turn(VmId vmid, long place, long pauseMs, State state, long endedMs) {
    private Turn in(State now, long atMs) {
      return new Turn(vmid, place, pauseMs, now, atMs);
    }
  }

  /** An event. */
  public sealed interface Input {
    /** Time passed. */
    record Look() implements Input {}

    /** A guest's start or shutdown has completed or failed. */
    record Ended(VmId vmid, boolean well) implements Input {}
  }

  /**
   * The result of a step.
   *
   * @param begin the guests to begin now
   * @param lookAtMs the time of the next step if no guest finishes before; empty for no timer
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
    guests.forEach((vmid, startup) ->
        turns.add(new Turn(vmid, startup.place(), startup.upSeconds() * 1000L, State.WAITING, 0)));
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

  /** Processes an event and returns the guests to begin. */
  public Step step(Input input, long nowMs) {
    List<Turn> now = new ArrayList<>(turns);
    if (input instanceof Input.Ended(VmId vmid, boolean well)) {
      now.replaceAll(turn ->
          turn.vmid().equals(vmid) && turn.state() == State.UNDER_WAY
              ? turn.in(well ? State.DONE : State.FAILED, nowMs)
              : turn);
    }
    List<VmId> begin = new ArrayList<>();
    long underWay = now.stream().filter(turn -> turn.state() == State.UNDER_WAY).count();
    long passFromMs =
        Long.MIN_VALUE; // when the guests of other orders and all delays stop blocking
    long placeFromMs = Long.MIN_VALUE; // the same for guests of the current order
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

  /** The time at which a guest stops blocking later ones. */
  private static long passes(Turn turn) {
    return switch (turn.state()) {
      case WAITING, UNDER_WAY -> Long.MAX_VALUE;
      case DONE -> turn.endedMs() + turn.pauseMs();
      case FAILED -> Long.MIN_VALUE;
    };
  }
}
