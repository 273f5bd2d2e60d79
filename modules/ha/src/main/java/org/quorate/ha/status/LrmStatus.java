package org.quorate.ha.status;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.quorate.model.ServiceId;

/**
 * {@code nodes/NODE/lrm_status}, written by the LRM of that node only.
 *
 * @param timestampSeconds wall clock of the last write, for display and {@link #lastSeenSeconds}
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
  private static final String GUARDS = "guards";
  private static final String UNGUARDED = "unguarded";
  private static final String SWITCHED_OFF = "switched_off";
  private static final String NO_WATCHDOG = "no_watchdog";
  private static final String CONTAINERS = "containers";
  private static final String FIREWALL = "firewall";
  private static final String CLOCK = "clock";
  private static final String GOING_DOWN = "going_down";

  /** By so much, a replica can be older than it seems. */
  private static final long CLOCK_STEP_SECONDS = 30;

  private static final Pattern SERVICE = Pattern.compile("[a-z]{2}:[1-9][0-9]{2,8}");

  /** The lowest value of {@link #QUORATE} at which an LRM {@link #reportsBack}. */
  private static final int REPORTS_BACK = 2;

  /** A longer lease promise is ignored: the lock of 120 s guarantees as much. */
  private static final long LEASE_MAX_MS = 120_000;

  /** The extra fields of an LRM that rechecks started services by itself. */
  public static final Map<String, Object> RECHECKING = Map.of(RECHECKS, 1);

  public LrmStatus {
    results = Values.sorted(results);
    extra = Map.copyOf(extra);
  }

  /** Returns a copy with that field set; null removes it. */
  private LrmStatus with(String field, @Nullable Object value) {
    if (Objects.equals(extra.get(field), value)) {
      return this;
    }
    Map<String, Object> more = new HashMap<>(extra);
    more.remove(field);
    if (value != null) {
      more.put(field, value);
    }
    return new LrmStatus(state, mode, timestampSeconds, results, more);
  }

  /**
   * Returns a copy with the node's promise to act no longer than this after the start of its last
   * lock refresh; empty = no promise.
   */
  public LrmStatus promising(OptionalLong leaseMs) {
    return with(LEASE_MS, leaseMs.isPresent() ? leaseMs.getAsLong() : null);
  }

  /**
   * Returns a copy that says whether this node may run services without lock and watchdog because
   * HA is or was disarmed. If such a node is lost, nothing resets it, and neither a timeout nor a
   * free lock proves anything.
   */
  public LrmStatus unguardedIf(boolean unguarded) {
    return with(UNGUARDED, unguarded ? 1 : null);
  }

  /** Whether the node's services may be recovered only once it is proven off. */
  public boolean unguarded() {
    return extra.containsKey(UNGUARDED);
  }

  /**
   * Returns a copy that says whether this node is powering off cleanly: it has stopped its services
   * and released its lock, and no node has to wait for its return.
   */
  public LrmStatus switchedOffIf(boolean off) {
    return with(SWITCHED_OFF, off ? 1 : null);
  }

  /** Whether the node's services may be recovered as soon as it has left. */
  public boolean switchedOff() {
    return extra.containsKey(SWITCHED_OFF) && !unguarded();
  }

  /** The node's lease promise; empty = none that is valid. */
  public OptionalLong promise() {
    return !unguarded()
            && extra.get(LEASE_MS) instanceof Number ms
            && ms.longValue() > 0
            && ms.longValue() <= LEASE_MAX_MS
        ? OptionalLong.of(ms.longValue())
        : OptionalLong.empty();
  }

  /**
   * Returns a copy with the data that other nodes need for the start order.
   *
   * @param ready local services that are ready for their dependents
   */
  public LrmStatus telling(Set<ServiceId> ready) {
    return with(
        READY, ready.isEmpty() ? null : ready.stream().map(ServiceId::toString).sorted().toList());
  }

  /** Services on this node that are ready for their dependents. */
  public Set<ServiceId> ready() {
    return services(extra.get(READY));
  }

  /** The valid IDs in a field that lists services. */
  static Set<ServiceId> services(@Nullable Object field) {
    Set<ServiceId> services = new TreeSet<>();
    if (field instanceof List<?> names) {
      names.stream()
          .map(String::valueOf)
          .filter(LrmStatus::isService)
          .map(ServiceId::parse)
          .forEach(services::add);
    }
    return services;
  }

  /**
   * Returns a copy that acknowledges services which have no result yet.
   *
   * @param uids of their records; this node has them under its lease
   */
  public LrmStatus guarding(List<String> uids) {
    return with(GUARDS, uids.isEmpty() ? null : List.copyOf(uids));
  }

  /** Whether it acknowledges any service without a result. */
  public boolean isGuarding() {
    return extra.containsKey(GUARDS);
  }

  /** Whether this node has had the service under its lease since the record was written. */
  public boolean knows(ServiceRecord service) {
    return results.containsKey(service.uid())
        || extra.get(GUARDS) instanceof List<?> uids && uids.contains(service.uid());
  }

  private static boolean isService(String name) {
    return SERVICE.matcher(name).matches();
  }

  /** Whether the LRM rechecks a started service in the next round without a new uid. */
  public boolean rechecks() {
    return extra.containsKey(RECHECKS);
  }

  /** Returns a copy marked as written by Quorate's LRM, regardless of the other nodes' managers. */
  public LrmStatus byQuorate() {
    return with(QUORATE, REPORTS_BACK);
  }

  /** Returns a copy that says that the LRM can run containers, which a master of 0.3.0 asks. */
  public LrmStatus withContainers() {
    return with(CONTAINERS, 1);
  }

  /** Returns a copy that says that this version of Quorate has a firewall. */
  public LrmStatus withFirewall() {
    return with(FIREWALL, 1);
  }

  /** Whether the node filters guests: all do but those with Quorate 0.3.0 and earlier. */
  public boolean hasFirewall() {
    return !isByQuorate() || extra.containsKey(FIREWALL);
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

  /**
   * Returns a copy with a field that changes with the time. Heartbeats end with their node, and an
   * unchanged status is rarely rewritten, so only then the file shows when the node failed.
   */
  public LrmStatus withClockIf(boolean needed) {
    return with(CLOCK, needed ? timestampSeconds / CLOCK_STEP_SECONDS : null);
  }

  /** When the node last worked, on its own clock; empty if the status does not show that. */
  public OptionalLong lastSeenSeconds() {
    return extra.containsKey(CLOCK) ? OptionalLong.of(timestampSeconds) : OptionalLong.empty();
  }

  /** Returns a copy that says whether the node powers off or reboots, which few modes show. */
  public LrmStatus goingDownIf(boolean down) {
    return with(GOING_DOWN, down ? 1 : null);
  }

  /** Whether the node has begun an orderly shutdown, and has not started again. */
  public boolean isGoingDown() {
    return mode == LrmMode.SHUTDOWN || extra.containsKey(GOING_DOWN);
  }

  /** Returns a copy that says whether the node is configured to run without a watchdog. */
  public LrmStatus withoutWatchdogIf(boolean without) {
    return with(NO_WATCHDOG, without ? 1 : null);
  }

  /**
   * Whether the node's guests stop when it cannot refresh its lock; if not, a timeout proves
   * nothing.
   */
  public boolean stopsByItself() {
    return !unguarded() && !extra.containsKey(NO_WATCHDOG);
  }
}
