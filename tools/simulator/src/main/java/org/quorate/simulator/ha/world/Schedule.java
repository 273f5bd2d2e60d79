package org.quorate.simulator.ha.world;

import java.util.PriorityQueue;

/** Virtual time, which advances only by running the next scheduled event. */
public final class Schedule {
  private record Due(long atMs, long sequence, Runnable what) implements Comparable<Due> {
    @Override
    public int compareTo(Due other) {
      int byTime = Long.compare(atMs, other.atMs);
      return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
    }
  }

  private final PriorityQueue<Due> queue = new PriorityQueue<>();
  private long nowMs;
  private long sequence;

  public long nowMs() {
    return nowMs;
  }

  /** Schedules an action after the delay, behind everything already due at that time. */
  public void after(long delayMs, Runnable what) {
    queue.add(new Due(nowMs + Math.max(0, delayMs), sequence++, what));
  }

  /**
   * Runs the next event due by the given time; if there is none, advances to that time and returns
   * false.
   */
  public boolean next(long untilMs) {
    Due due = queue.peek();
    if (due == null || due.atMs() > untilMs) {
      nowMs = Math.max(nowMs, untilMs);
      return false;
    }
    queue.remove();
    nowMs = due.atMs();
    due.what().run();
    return true;
  }
}
