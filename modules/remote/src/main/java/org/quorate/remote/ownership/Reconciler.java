package org.quorate.remote.ownership;

import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.quorate.model.InvalidInput;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.remote.ownership.machine.ClaimInput;
import org.quorate.remote.ownership.machine.Confirmation.Status;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.GuestOwnership.Role;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.Remotes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic work on claims. The first node does it; the others join while guests wait for a
 * confirmation. One thread runs it.
 */
public final class Reconciler {
  private static final Logger LOG = LoggerFactory.getLogger(Reconciler.class);

  /** Without claims; the first one wakes it. */
  public static final Duration IDLE = Duration.ofHours(1);

  /** Between two exchanges, which write nothing while both sides agree. */
  public static final Duration PERIOD = Duration.ofSeconds(15);

  /** While guests wait. */
  public static final Duration URGENT = Duration.ofSeconds(2);

  /** A handover takes seconds after its release. To settle it too early only makes it fail. */
  static final Duration RELEASE_LIMIT = Duration.ofMinutes(2);

  /** Limits the writes during a long outage of the link. */
  private static final Duration RAN_PRECISION = Duration.ofMinutes(1);

  /**
   * What it works with.
   *
   * @param log writes to the cluster log
   */
  public record Parts(
      ClaimStore store,
      ClusterBoot boot,
      ClaimExchange exchange,
      ClaimGate gate,
      Remotes remotes,
      ThisCluster cluster,
      Consumer<String> log) {}

  private record Wait(GuestIdentity guest, Role role, long generation) {
    static Wait of(StoredClaim claim) {
      return new Wait(claim.identity(), claim.state().role(), claim.state().generation());
    }
  }

  private final Parts parts;
  private final InstantSource clock;
  private final LongSupplier uptimeMs;

  /** When this node first saw a claim wait or released; removed when that ends. */
  private final Map<Wait, Long> sinceMs = new HashMap<>();

  /** When each remote's last exchange ended. */
  private final Map<RemoteName, Long> askedMs = new HashMap<>();

  public Reconciler(Parts parts, InstantSource clock, LongSupplier uptimeMs) {
    this.parts = parts;
    this.clock = clock;
    this.uptimeMs = uptimeMs;
  }

  /** Returns the delay before the next run. */
  public Duration run() throws IOException, InterruptedException {
    Map<VmId, Long> starts = parts.gate().starts();
    if (parts.store().isEmpty()) {
      parts.gate().recorded(starts);
      sinceMs.clear();
      return IDLE;
    }
    if (!parts.boot().refresh()) {
      sinceMs.clear();
      return URGENT;
    }
    recordStarts(starts);
    ClaimTable table = parts.store().read();
    List<Wait> waits =
        table.live().values().stream()
            .filter(claim -> isPending(claim) || claim.state().role() == Role.RELEASED)
            .map(Wait::of)
            .toList();
    sinceMs.keySet().retainAll(waits);
    waits.forEach(wait -> sinceMs.putIfAbsent(wait, uptimeMs.getAsLong()));
    boolean first = parts.cluster().isFirst();
    if (first) {
      parts.store().edit(this::tidy);
    }
    for (RemoteName remote :
        new TreeSet<>(table.live().values().stream().map(StoredClaim::remote).toList())) {
      boolean urgent = table.of(remote).stream().anyMatch(Reconciler::isPending);
      if ((first || urgent) && isDue(remote, urgent ? URGENT : PERIOD)) {
        reconcile(remote);
      }
    }
    return table.live().values().stream().anyMatch(Reconciler::isPending) ? URGENT : PERIOD;
  }

  private boolean isDue(RemoteName remote, Duration interval) {
    Long last = askedMs.get(remote);
    return last == null || uptimeMs.getAsLong() - last >= interval.toMillis() / 2;
  }

  private void reconcile(RemoteName remote) throws IOException, InterruptedException {
    try {
      parts.exchange().ask(remote, _ -> true);
    } catch (IOException | Refused | InvalidInput unanswered) {
      LOG.debug("no claims from remote {}: {}", remote, ErrorText.describe(unanswered));
      parts.store().edit(table -> recordRunning(table, remote));
    }
    askedMs.put(remote, uptimeMs.getAsLong());
    endWait(remote, false);
    endWait(remote, true);
  }

  private void endWait(RemoteName remote, boolean migration) throws IOException {
    Optional<Duration> delay = UnreachablePolicy.delay(parts.remotes(), remote, migration);
    if (delay.isPresent() && !due(parts.store().read(), remote, migration, delay.get()).isEmpty()) {
      List<VmId> assumed =
          parts.store().edit(table -> assume(table, due(table, remote, migration, delay.get())));
      if (!assumed.isEmpty()) {
        parts
            .log()
            .accept(
                "remote '%s' has not confirmed within %d s that this cluster owns the guests %s: they may start now"
                    .formatted(remote, delay.get().toSeconds(), assumed));
      }
    }
  }

  private List<StoredClaim> due(
      ClaimTable table, RemoteName remote, boolean migration, Duration delay) {
    return table.of(remote).stream()
        .filter(
            claim -> claim.migration() == migration && isPending(claim) && hasLasted(claim, delay))
        .toList();
  }

  private static List<VmId> assume(ClaimTable table, List<StoredClaim> claims) {
    return claims.stream()
        .map(claim -> table.put(Steps.after(claim, new ClaimInput.Assume(), 0)).vmid())
        .toList();
  }

  /** Settles abandoned releases, notes guests that run although taken over, and ends claims. */
  private boolean tidy(ClaimTable table) throws IOException {
    for (StoredClaim claim : List.copyOf(table.live().values())) {
      Role role = claim.state().role();
      if (role == Role.RELEASED && hasLasted(claim, RELEASE_LIMIT)) {
        table.put(Steps.after(claim, new ClaimInput.Settle(Steps.challenge()), 0));
      } else if (role == Role.SUPERSEDED && parts.cluster().executes(claim.vmid())) {
        table.put(Steps.after(claim, new ClaimInput.Ran(clock.millis()), 0));
      } else if (claim.ending()) {
        StoredOwnership.endWhenHarmless(table, claim, parts.cluster());
      }
    }
    return true;
  }

  /** A remote that does not answer may be taking the guests over. */
  private boolean recordRunning(ClaimTable table, RemoteName remote) {
    long now = clock.millis();
    for (StoredClaim claim : table.of(remote)) {
      if (now - claim.state().ranAtMs() >= RAN_PRECISION.toMillis()
          && parts.cluster().executes(claim.vmid())) {
        table.put(Steps.after(claim, new ClaimInput.Ran(now), now));
      }
    }
    return true;
  }

  private void recordStarts(Map<VmId, Long> starts) throws IOException {
    if (!starts.isEmpty()) {
      parts
          .store()
          .edit(table -> {
            starts.forEach((vmid, atMs) ->
                table
                    .of(vmid)
                    .ifPresent(
                        claim -> table.put(Steps.after(claim, new ClaimInput.Ran(atMs), 0))));
            return true;
          });
      parts.gate().recorded(starts);
    }
  }

  private boolean hasLasted(StoredClaim claim, Duration time) {
    Long since = sinceMs.get(Wait.of(claim));
    return since != null && uptimeMs.getAsLong() - since >= time.toMillis();
  }

  private static boolean isPending(StoredClaim claim) {
    return claim.state().role() == Role.OWNER && claim.state().status() == Status.PENDING;
  }
}
