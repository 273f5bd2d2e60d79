package org.quorate.simulator.clusterfs.world;

/**
 * The position in the history of rings at which a message was delivered. Processes that received a
 * message in the same phase received the same messages before it in that phase.
 *
 * @param ring its number
 * @param part "" while the ring was intact; for its tail and its end, the hosts that survived
 *     together
 */
public record Phase(int ring, String part) {
  static final Phase NONE = new Phase(0, "");
}
