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
 * @param backsOff a member that stalls repeatedly stays out, and its joins cost the others no
 *     evidence
 * @param omitted the safeguards that are switched off
 */
public record Rules(
    boolean speaks,
    boolean byEpoch,
    boolean awaitsMajority,
    boolean needsQuorum,
    boolean awaitsOrder,
    boolean backsOff,
    Set<Safeguard> omitted) {
  public static final Rules ALL = new Rules(true, true, true, true, true);

  /** For a member that supports only pmxcfs's protocol. */
  public static final Rules ORIGINAL = new Rules(false, false, false, true, false);

  /** As the preview of 0.4.0, in which a member rejoins after each stall. */
  public static final Rules WITHOUT_BACK_OFF =
      new Rules(true, true, true, true, true, false, Set.of());

  /** With all safeguards. */
  public Rules(
      boolean speaks,
      boolean byEpoch,
      boolean awaitsMajority,
      boolean needsQuorum,
      boolean awaitsOrder) {
    this(speaks, byEpoch, awaitsMajority, needsQuorum, awaitsOrder, true, Set.of());
  }

  /** All rules but these. */
  public static Rules without(Safeguard... safeguards) {
    return new Rules(true, true, true, true, true, true, Set.of(safeguards));
  }

  public boolean has(Safeguard safeguard) {
    return !omitted.contains(safeguard);
  }
}
