package org.quorate.simulator.clusterfs.world;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** One ring configuration: its hosts and the messages that they order, until it breaks. */
final class Ring {
  static final int NOBODY = 0;

  /** An item and the host that sent it. */
  record Entry(Item item, int sender) {}

  final int number;
  final SortedSet<Integer> hosts;
  final List<Entry> order = new ArrayList<>();

  /** The token is lost, so no more messages are ordered. */
  boolean broken;

  /** The host that may order messages once more although the token is lost. */
  int lastHolder = NOBODY;

  /** Until when the token is being retransmitted. */
  long tokenLateUntilMs;

  /** When the token next crosses the links that lose packets. */
  long nextRotationMs;

  Ring(int number, SortedSet<Integer> hosts) {
    this.number = number;
    this.hosts = new TreeSet<>(hosts);
  }

  @Override
  public String toString() {
    return "ring " + number + " of " + hosts;
  }
}
