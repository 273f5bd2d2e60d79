package org.quorate.ha.daemon;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.quorate.ha.HaEvent;
import org.quorate.ha.files.PublishedGuests;
import org.quorate.ha.guestcalls.Guests;
import org.quorate.ha.lrm.Remedy;
import org.quorate.ha.watch.Cluster;
import org.quorate.ha.watch.Rounds;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the LRM restart guests that have halted permanently while their QEMU process is still
 * alive.
 */
final class HaltedRounds implements Rounds.Round {
  private static final Logger LOG = LoggerFactory.getLogger("health");
  private static final Duration PERIOD = Duration.ofSeconds(5);

  private final NodeName self;
  private final Cluster cluster;
  private final Guests guests;
  private final Supplier<Set<ServiceId>> running;
  private final RemedyQueue remedies;
  private final Runnable wakeLrm;

  /** Guests whose restart was ordered in the last round. */
  private Set<ServiceId> ordered = Set.of();

  /**
   * @param running the HA guests that have a process here
   */
  HaltedRounds(
      NodeName self,
      Cluster cluster,
      Guests guests,
      Supplier<Set<ServiceId>> running,
      RemedyQueue remedies,
      Runnable wakeLrm) {
    this.self = self;
    this.cluster = cluster;
    this.guests = guests;
    this.running = running;
    this.remedies = remedies;
    this.wakeLrm = wakeLrm;
  }

  @Override
  public Duration run() {
    Set<ServiceId> mine = running.get();
    Set<String> shown =
        mine.isEmpty()
            ? Set.of()
            : PublishedGuests.of(self, cluster::published)
                .map(PublishedGuests::halted)
                .orElse(Set.of());
    Set<ServiceId> halted = new TreeSet<>();
    for (ServiceId sid : mine) {
      // The published state may belong to the process from before the last restart.
      Optional<String> state =
          shown.contains(sid.name()) ? guests.haltedState(sid) : Optional.empty();
      state.ifPresent(why -> {
        halted.add(sid);
        order(sid, why);
      });
    }
    ordered.stream()
        .filter(sid -> !halted.contains(sid))
        .forEach(sid -> remedies.withdraw(RemedyQueue.Watch.HALTED, sid));
    ordered = halted;
    var unused = remedies.takeTaken(RemedyQueue.Watch.HALTED);
    return PERIOD;
  }

  /** Orders one restart per halt: a second order could hit the restarted guest. */
  private void order(ServiceId sid, String state) {
    if (ordered.contains(sid)) {
      return;
    }
    String reason = "it has halted (" + state + ")";
    LOG.warn("restarting {}: {}", sid, reason);
    cluster.remember(
        HaEvent.of("health_order", "service", sid, "order", "restart", "reason", reason),
        Instant.now().getEpochSecond());
    cluster.log("restarting " + sid + " on " + self + ": " + reason);
    remedies.give(RemedyQueue.Watch.HALTED, sid, Remedy.RESTART);
    wakeLrm.run();
  }
}
