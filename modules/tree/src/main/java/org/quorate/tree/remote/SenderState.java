package org.quorate.tree.remote;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.tree.identity.GuestUid;

/**
 * What the cluster that sends a guest knows about it besides its files.
 *
 * @param filtered whether that cluster enforces the guest's firewall rules
 * @param placement by option, what the way to another cluster changes, as that cluster has it: a
 *     bridge, a disk's storage, a CD's image
 * @param returning by option, the placement that it had in the receiving cluster; only for those
 *     that are unchanged since the guest left there
 * @param schedule of its replication job; empty text without one, like {@code rate} without a limit
 * @param guest empty if the sender keeps no identities
 * @param intervalSeconds the longest time between two scheduled syncs; 0 without an enabled job
 * @param missedWrite identifies the last write that the guest's change tracking is known to have
 *     missed, which the points from before it may lack; null if there was none
 */
public record SenderState(
    boolean filtered,
    Map<String, String> placement,
    Map<String, String> returning,
    String schedule,
    String rate,
    long intervalSeconds,
    Optional<GuestUid> guest,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long missedWrite) {

  /** Of a guest that the preview of 0.4.0 has sent. */
  public static final SenderState UNKNOWN = ofMigration(false);

  /** More than a guest has options. */
  private static final int ENTRIES_MAX = 512;

  /** That of a schedule. */
  private static final int CHARS_MAX = 128;

  /**
   * @throws IllegalArgumentException if it exceeds these limits
   */
  public SenderState {
    guest = Objects.requireNonNullElse(guest, Optional.empty());
    placement = limited(placement);
    returning = limited(returning);
    if (schedule.length() > CHARS_MAX || rate.length() > CHARS_MAX || intervalSeconds < 0) {
      throw new IllegalArgumentException("the job's settings are out of range");
    }
  }

  private static Map<String, String> limited(Map<String, String> options) {
    if (options.size() > ENTRIES_MAX
        || Stream.concat(options.keySet().stream(), options.values().stream())
            .anyMatch(text -> text.length() > CHARS_MAX)) {
      throw new IllegalArgumentException("the placement is too large");
    }
    return Collections.unmodifiableMap(new TreeMap<>(options));
  }

  /** A migrated guest has no job, and leaves nothing to which it could return. */
  public static SenderState ofMigration(boolean filtered) {
    return new SenderState(filtered, Map.of(), Map.of(), "", "", 0, Optional.empty(), null);
  }

  public SenderState withReturning(Map<String, String> options) {
    return new SenderState(
        filtered, placement, options, schedule, rate, intervalSeconds, guest, missedWrite);
  }

  public SenderState of(Optional<GuestUid> uid) {
    return new SenderState(
        filtered, placement, returning, schedule, rate, intervalSeconds, uid, missedWrite);
  }
}
