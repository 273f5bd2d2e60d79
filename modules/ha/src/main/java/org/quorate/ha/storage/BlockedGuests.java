package org.quorate.ha.storage;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.quorate.ha.impairment.Impairments;
import org.quorate.ha.impairment.ResetTexts;
import org.quorate.ha.impairment.SensorNote;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Follows a node's blocked guests over time, and acts on the verdicts of {@link NodeReset}. They
 * are never stopped, so until the reset they continue if the storage returns, and a daemon that
 * dies only loses time.
 *
 * @param blockedMs when each guest was last found blocked, within {@link #SETTLING_MS}
 * @param migratedMs when each VM's migration was requested, within {@link #MIGRATED_AGAIN_MS}
 * @param allowedMs since when a reset has been needed and allowed without a break
 */
public record BlockedGuests(
    Map<ServiceId, Long> blockedMs, Map<ServiceId, Long> migratedMs, OptionalLong allowedMs) {
  public static final BlockedGuests NONE =
      new BlockedGuests(Map.of(), Map.of(), OptionalLong.empty());

  /** A storage that has returned is reported as working within this time. */
  static final long SETTLING_MS = 60_000;

  /** A slow read completes within this time, and {@link NodeReset} then forbids the reset. */
  static final long NOTICE_MS = 30_000;

  /** The master takes a command within this time. */
  static final long COMMAND_MS = 30_000;

  /** Keeps a VM that returns, or fails to migrate, from moving in circles. */
  static final long MIGRATED_AGAIN_MS = 3_600_000;

  public BlockedGuests {
    blockedMs = Map.copyOf(blockedMs);
    migratedMs = Map.copyOf(migratedMs);
  }

  /**
   * The result of a step.
   *
   * @param impaired the input of {@link StorageWatch}
   * @param migrations to request from the master
   * @param resets whether the node is to be reset now
   * @param note why the blocked guests are still here, for the node's report
   */
  public record Stepped(
      BlockedGuests memory,
      Map<ServiceId, StorageWatch.Impaired> impaired,
      Map<ServiceId, NodeName> migrations,
      boolean resets,
      Optional<String> note) {}

  /** The {@link Stepped#note} in a node's report; a clause. */
  public static Optional<String> noteOf(Impairments impairments, NodeName node) {
    return Optional.ofNullable(impairments.reports().get(node)).stream()
        .flatMap(report -> report.notesOf(SensorNote.Kind.BLOCKED_GUESTS).stream())
        .findFirst();
  }

  /**
   * Runs one step; call every few seconds.
   *
   * @param unprovable the guests whose end could not be proven now
   * @param reset evaluated only if a guest is blocked
   */
  public Stepped step(
      Map<ServiceId, StorageWatch.Impaired> impaired,
      Set<ServiceId> unprovable,
      Supplier<NodeReset.Verdict> reset,
      long nowMs) {
    Map<ServiceId, Long> blocked = new HashMap<>(blockedMs);
    blocked.values().removeIf(at -> nowMs - at >= SETTLING_MS);
    unprovable.forEach(sid -> blocked.put(sid, nowMs));
    Map<ServiceId, Long> migrated = new HashMap<>(migratedMs);
    migrated.values().removeIf(at -> nowMs - at >= MIGRATED_AGAIN_MS);
    boolean needed =
        impaired.entrySet().stream()
            .anyMatch(guest -> guest.getValue().leaves() && unprovable.contains(guest.getKey()));
    NodeReset.Verdict verdict = needed ? unlessRepeated(reset.get(), migrated, nowMs) : null;
    Optional<String> note = Optional.ofNullable(verdict).map(BlockedGuests::note);

    Map<ServiceId, NodeName> migrations = new TreeMap<>();
    if (verdict instanceof NodeReset.AfterMigrations(var targets)) {
      migrations.putAll(targets);
      migrations.keySet().removeAll(migrated.keySet());
      migrations.keySet().forEach(sid -> migrated.put(sid, nowMs));
    }
    Map<ServiceId, StorageWatch.Impaired> checked = new TreeMap<>(impaired);
    checked.replaceAll((sid, how) ->
        how.leaves() && blocked.containsKey(sid)
            ? how.stays(note.orElse("its disks have just begun to respond"))
            : how);
    // A guest that was blocked a moment ago may be working again.
    boolean settled =
        impaired.keySet().stream().filter(blocked::containsKey).allMatch(unprovable::contains);
    OptionalLong allowed =
        settled && verdict instanceof NodeReset.Allowed
            ? OptionalLong.of(allowedMs.orElse(nowMs))
            : OptionalLong.empty();
    return new Stepped(
        new BlockedGuests(blocked, migrated, allowed),
        checked,
        migrations,
        nowMs - allowed.orElse(nowMs) >= NOTICE_MS,
        note);
  }

  /** After the request for this migration could not be queued. */
  public BlockedGuests notRequested(ServiceId sid) {
    Map<ServiceId, Long> others = new HashMap<>(migratedMs);
    others.remove(sid);
    return new BlockedGuests(blockedMs, others, allowedMs);
  }

  private static NodeReset.Verdict unlessRepeated(
      NodeReset.Verdict verdict, Map<ServiceId, Long> migrated, long nowMs) {
    if (verdict instanceof NodeReset.AfterMigrations(var targets)) {
      for (ServiceId sid : targets.keySet()) {
        if (nowMs - migrated.getOrDefault(sid, nowMs) >= COMMAND_MS) {
          return new NodeReset.Forbidden(ResetTexts.NOT_MIGRATED.text(sid));
        }
      }
    }
    return verdict;
  }

  private static String note(NodeReset.Verdict verdict) {
    return switch (verdict) {
      case NodeReset.Allowed _ -> ResetTexts.IMMINENT.text();
      case NodeReset.AfterMigrations _ -> ResetTexts.AFTER_MIGRATIONS.text();
      case NodeReset.Forbidden(String reason) -> ResetTexts.FORBIDDEN.text(reason);
    };
  }
}
