package org.quorate.clusterfs.epoch;

import java.util.Set;

/**
 * The rules that make acknowledged changes durable, individually switchable so that a test can show
 * what breaks without each.
 *
 * @param speaks uses epochs at all; otherwise the node behaves like pmxcfs
 * @param byEpoch of two trees the one with the later epoch wins, not the one with the higher
 *     version
 * @param awaitsMajority a change is acknowledged when a majority has it on disk
 * @param needsQuorum an epoch is opened only with quorum
 * @param awaitsOrder a change is applied only after the epoch's leader has confirmed its order
 * @param omitted the safeguards that are switched off
 */
public record Rules(
    boolean speaks,
    boolean byEpoch,
    boolean awaitsMajority,
    boolean needsQuorum,
    boolean awaitsOrder,
    Set<Safeguard> omitted) {
  public static final Rules ALL = new Rules(true, true, true, true, true);

  /** For a member that supports only pmxcfs's protocol. */
  public static final Rules ORIGINAL = new Rules(false, false, false, true, false);

  /** With all safeguards. */
  public Rules(
      boolean speaks,
      boolean byEpoch,
      boolean awaitsMajority,
      boolean needsQuorum,
      boolean awaitsOrder) {
    this(speaks, byEpoch, awaitsMajority, needsQuorum, awaitsOrder, Set.of());
  }

  /** All rules but these. */
  public static Rules without(Safeguard... safeguards) {
    return new Rules(true, true, true, true, true, Set.of(safeguards));
  }

  public boolean has(Safeguard safeguard) {
    return !omitted.contains(safeguard);
  }
}
