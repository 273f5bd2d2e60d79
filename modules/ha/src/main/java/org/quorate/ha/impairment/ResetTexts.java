package org.quorate.ha.impairment;

import java.util.stream.Stream;
import org.quorate.ha.text.TextFormats;
import org.quorate.ha.text.TextFormats.Format;
import org.quorate.model.Message;

/** The published note on whether a node with blocked guests resets itself. */
public final class ResetTexts {
  private static final TextFormats ALL = new TextFormats();

  public static final Format IMMINENT =
      ALL.add(_ ->
          Message.of(
              "node-reset.imminent",
              "the node may hold queued writes, and is about to be reset for a failover"));
  public static final Format AFTER_MIGRATIONS =
      ALL.add(_ ->
          Message.of(
              "node-reset.after-migrations",
              "the node may hold queued writes, and is reset for a failover once its other guests have migrated"));
  public static final Format FORBIDDEN =
      ALL.add(values ->
          Message.of(
              "node-reset.forbidden",
              "the node may hold queued writes, and is not reset: {why}. Restore its access to the storage, or move its other guests and reset the node",
              parse(values[0])));
  public static final Format NOT_MIGRATED =
      ALL.add(
          values -> Message.of("node-reset.not-migrated", "{sid} did not migrate away", values[0]));
  public static final Format DISABLED =
      ALL.add(_ -> Message.of("node-reset.disabled", "the option storage-reset is off"));
  public static final Format NO_LEASE =
      ALL.add(_ -> Message.of("node-reset.no-lease", "it has no watchdog with a lease"));
  public static final Format SLOW_STORAGE =
      ALL.add(_ ->
          Message.of("node-reset.slow-storage", "its storage is slow, but completes requests"));
  public static final Format QUORUM_AT_RISK =
      ALL.add(_ -> Message.of("node-reset.quorum-at-risk", "the cluster could lose quorum"));
  public static final Format STORAGE_SERVER =
      ALL.add(values ->
          Message.of("node-reset.storage-server", "it may serve storage ({server})", values[0]));
  public static final Format UNMANAGED_GUEST =
      ALL.add(values ->
          Message.of("node-reset.unmanaged-guest", "{sid} runs on it outside HA", values[0]));
  public static final Format NOT_LIVE =
      ALL.add(values -> Message.of("node-reset.not-live", "{sid} cannot migrate live", values[0]));
  public static final Format FAILBACK =
      ALL.add(
          values -> Message.of("node-reset.failback", "{sid} would fail back to it", values[0]));
  public static final Format GUEST_STAYS =
      ALL.add(values ->
          Message.of(
              "node-reset.guest-stays",
              "{sid} cannot leave: {why}",
              values[0],
              stayReason(values[1])));
  public static final Format GUESTS_UNKNOWN =
      ALL.add(values ->
          Message.of("node-reset.guests-unknown", "its guests are unknown ({cause})", values[0]));
  public static final Format NO_QUORUM =
      ALL.add(_ -> Message.of("node-reset.no-quorum", "it has no quorum"));

  private ResetTexts() {}

  public static Message parse(String text) {
    return ALL.parse(text);
  }

  private static Message stayReason(String text) {
    return Stream.of(StayReason.values())
        .map(StayReason::message)
        .filter(reason -> reason.text().equals(text))
        .findFirst()
        .orElseGet(() -> Message.verbatim(text));
  }
}
