package org.quorate.ha.status;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.quorate.model.ServiceId;

/**
 * {@code nodes/NODE/lrm_status}, written by the LRM of that node only.
 *
 * @param timestampSeconds wall clock of the last write, for display only
 * @param results by the uid of the service record the job was for
 * @param extra fields of a newer or foreign manager, kept as they are
 */
public record LrmStatus(
    LrmState state,
    LrmMode mode,
    long timestampSeconds,
    Map<String, JobResult> results,
    Map<String, Object> extra) {

  private static final String RECHECKS = "rechecks";
  private static final String QUORATE = "quorate";
  private static final String LEASE_MS = "lease_ms";
  private static final String READY = "ready";
  private static final String UNGUARDED = "unguarded";
  private static final String SWITCHED_OFF = "switched_off";
  private static final String NO_WATCHDOG = "no_watchdog";

  /** The value of {@link #QUORATE} from which on an LRM {@link #reportsBack}. */
  private static final int REPORTS_BACK = 2;

  /** A promise beyond is none: the lock of 120 s says as much. */
  private static final long LEASE_MAX_MS = 120_000;

  /** What an LRM adds that looks after started services by itself. */
  public static final Map<String, Object> RECHECKING = Map.of(RECHECKS, 1);

  public LrmStatus {
    results = Values.sorted(results);
    extra = Map.copyOf(extra);
  }

  /** The same with that field; null = without it. */
  private LrmStatus with(String field, @Nullable Object value) {
    Map<String, Object> more = new HashMap<>(extra);
    more.remove(field);
    if (value != null) {
      more.put(field, value);
    }
    return new LrmStatus(state, mode, timestampSeconds, results, more);
  }

  /**
   * The same with the node's promise to act no longer than this after the beginning of the last
   * refresh of its lock; empty = without one.
   */
  public LrmStatus promising(OptionalLong leaseMs) {
    return with(LEASE_MS, leaseMs.isPresent() ? leaseMs.getAsLong() : null);
  }

  /**
   * The same, saying that this node may run services without lock and watchdog, since the cluster
   * is or was disarmed: if it is lost, nobody resets it, and neither time nor a free lock prove
   * anything.
   */
  public LrmStatus unguardedIf(boolean unguarded) {
    return with(UNGUARDED, unguarded ? 1 : null);
  }

  /** Whether only proof that the node is off frees its services. */
  public boolean unguarded() {
    return extra.containsKey(UNGUARDED);
  }

  /**
   * The same, saying that this node is switched off in order: it stopped its services and let go of
   * its lock, and nobody has to wait for it to return.
   */
  public LrmStatus switchedOffIf(boolean off) {
    return with(SWITCHED_OFF, off ? 1 : null);
  }

  /** Whether the node's services may run elsewhere as soon as it is gone. */
  public boolean switchedOff() {
    return extra.containsKey(SWITCHED_OFF) && !unguarded();
  }

  /** What the node promised; empty = nothing that counts. */
  public OptionalLong promise() {
    return !unguarded()
            && extra.get(LEASE_MS) instanceof Number ms
            && ms.longValue() > 0
            && ms.longValue() <= LEASE_MAX_MS
        ? OptionalLong.of(ms.longValue())
        : OptionalLong.empty();
  }

  /**
   * The same with what the start order of other nodes needs to know.
   *
   * @param ready services here that others may come after
   */
  public LrmStatus telling(Set<ServiceId> ready) {
    return with(
        READY, ready.isEmpty() ? null : ready.stream().map(ServiceId::toString).sorted().toList());
  }

  /** Services of this node that others may come after. */
  public Set<ServiceId> ready() {
    Set<ServiceId> ready = new TreeSet<>();
    if (extra.get(READY) instanceof List<?> names) {
      names.stream()
          .map(String::valueOf)
          .filter(LrmStatus::isService)
          .map(ServiceId::parse)
          .forEach(ready::add);
    }
    return ready;
  }

  private static boolean isService(String name) {
    return name.matches("[a-z]{2}:[1-9][0-9]{2,8}");
  }

  /** Whether a started service needs no new uid to be looked after in the next round. */
  public boolean rechecks() {
    return extra.containsKey(RECHECKS);
  }

  /** The same, saying that it is written by Quorate's LRM, whatever the others are. */
  public LrmStatus byQuorate() {
    return with(QUORATE, REPORTS_BACK);
  }

  /** Whether Quorate's LRM wrote it. */
  public boolean isByQuorate() {
    return extra.containsKey(QUORATE) || rechecks();
  }

  /**
   * Whether the LRM takes its lock when the master lists it as {@link ManagerStatus#unresponsive},
   * and all managers are Quorate's.
   */
  public boolean reportsBack() {
    return rechecks()
        && extra.get(QUORATE) instanceof Number level
        && level.intValue() >= REPORTS_BACK;
  }

  /** The same, saying that the node is configured to run without a watchdog. */
  public LrmStatus withoutWatchdogIf(boolean without) {
    return with(NO_WATCHDOG, without ? 1 : null);
  }

  /** Whether the node's guests end when it cannot refresh its lock; if not, time proves nothing. */
  public boolean stopsByItself() {
    return !unguarded() && !extra.containsKey(NO_WATCHDOG);
  }
}
