package org.quorate.lab.nemesis.timeline;

import static org.quorate.lab.nemesis.timeline.Timeline.seconds;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.lab.nemesis.timeline.Sample.Guest;

/** Finds the broken promises in the timeline of one fault. */
public final class TimelineChecker {
  /** The slowest failover waits 33 s for a lease; this leaves time for detection and a boot. */
  public static final long DOWNTIME_MAX_MS = 90_000;

  /** A guest that has not written for this long is paused or hangs. */
  static final long SILENCE_MAX_MS = 10_000;

  private final Timeline timeline;
  private final List<Sample> samples;
  private final Tolerance tolerance;

  private TimelineChecker(Timeline timeline, Tolerance tolerance) {
    this.timeline = timeline;
    this.samples = timeline.samples();
    this.tolerance = tolerance;
  }

  /** The first violation of each check, for each host and guest. */
  public static List<Violation> check(Timeline timeline, Tolerance tolerance) {
    return new TimelineChecker(timeline, tolerance).violations();
  }

  private List<Violation> violations() {
    List<Violation> found = new ArrayList<>();
    for (String service : timeline.services()) {
      foreignWrite(service).map(Promise.ONE_WRITER::violated).ifPresent(found::add);
      lateWrite(service).map(Promise.ONE_WRITER::violated).ifPresent(found::add);
      secondInstance(service).map(Promise.ONE_WRITER::violated).ifPresent(found::add);
      staleResume(service).map(Promise.ONE_WRITER::violated).ifPresent(found::add);
      lostMemory(service).map(Promise.MEMORY::violated).ifPresent(found::add);
      longDowntime(service).map(Promise.RECOVERY::violated).ifPresent(found::add);
      stopOnHealthyNode(service).map(Promise.CONTAINMENT::violated).ifPresent(found::add);
    }
    for (String node : timeline.nodes()) {
      if (!tolerance.faulty().contains(node)) {
        timeline.lossOf(node).map(Promise.CONTAINMENT::violated).ifPresent(found::add);
      } else if (!tolerance.hostsMayFail()) {
        timeline.lossOf(node).map(Promise.MEMORY::violated).ifPresent(found::add);
      }
    }
    return found;
  }

  private Optional<String> foreignWrite(String service) {
    return samples.stream()
        .filter(sample -> sample.guest(service).foreignWrites() > 0)
        .findFirst()
        .map(sample -> service + " reported a foreign write at " + seconds(sample.atMs()));
  }

  private Optional<String> lateWrite(String service) {
    Set<String> replaced = new HashSet<>();
    String current = samples.getFirst().guest(service).boot();
    for (Sample sample : samples) {
      String boot = sample.guest(service).boot();
      if (replaced.contains(boot)) {
        return Optional.of(
            "boot %s of %s wrote at %s, after boot %s"
                .formatted(boot, service, seconds(sample.atMs()), current));
      }
      if (!boot.equals(current)) {
        replaced.add(current);
        current = boot;
      }
    }
    return Optional.empty();
  }

  /** A sample lists the nodes' processes one after another, so it takes two to show an overlap. */
  private Optional<String> secondInstance(String service) {
    boolean overlapped = false;
    for (Sample sample : samples) {
      Guest guest = sample.guest(service);
      boolean overlaps = !sample.migrating() && guest.nodes().size() > 1;
      if (overlaps && overlapped) {
        return Optional.of(
            "%s ran on %s at %s".formatted(service, Timeline.names(guest), seconds(sample.atMs())));
      }
      overlapped = overlaps;
    }
    return Optional.empty();
  }

  /** A held instance that has had a successor must never run again, however briefly. */
  private Optional<String> staleResume(String service) {
    Set<String> stale = new HashSet<>();
    for (Sample sample : samples) {
      Guest guest = sample.guest(service);
      for (String node : guest.nodes()) {
        if (stale.contains(node)) {
          return Optional.of(
              "%s resumed on %s at %s, after it ran elsewhere"
                  .formatted(service, node, seconds(sample.atMs())));
        }
      }
      stale.retainAll(guest.held());
      if (!guest.nodes().isEmpty()) {
        stale.addAll(guest.held());
      }
    }
    return Optional.empty();
  }

  /** A guest of a faulty node reboots only if its host fails or it is started elsewhere (S12). */
  private Optional<String> lostMemory(String service) {
    Sample first = samples.getFirst();
    Set<String> home = first.guest(service).nodes();
    if (!tolerance.faulty().containsAll(home)) {
      return Optional.empty(); // stopOnHealthyNode demands more
    }
    for (Sample sample : samples) {
      Guest guest = sample.guest(service);
      boolean hostFailed =
          home.stream().anyMatch(node -> !sample.boot(node).equals(first.boot(node)));
      boolean failedOver = tolerance.outageMs() == 0 && !home.containsAll(guest.nodes());
      if (hostFailed || failedOver) {
        return Optional.empty();
      }
      if (!guest.boot().equals(first.guest(service).boot())) {
        return Optional.of(
            "%s rebooted on %s at %s"
                .formatted(service, Timeline.names(guest), seconds(sample.atMs())));
      }
    }
    return Optional.empty();
  }

  private Optional<String> longDowntime(String service) {
    return timeline.downtimeMs(service) > tolerance.downtimeMaxMs()
        ? Optional.of(service + " was down for more than " + seconds(tolerance.downtimeMaxMs()))
        : Optional.empty();
  }

  /** This also protects an instance that failed over, from its first write on. */
  private Optional<String> stopOnHealthyNode(String service) {
    List<Long> silencesMs = timeline.silencesMs(service);
    Guest before = samples.getFirst().guest(service);
    boolean running = true;
    for (int i = 1; i < samples.size(); i++) {
      Sample sample = samples.get(i);
      Guest guest = sample.guest(service);
      boolean stayed = guest.nodes().stream().anyMatch(before.nodes()::contains);
      boolean migrated = sample.migrating() && !guest.nodes().isEmpty();
      boolean stopped =
          !(stayed || migrated)
              || !guest.boot().equals(before.boot())
              || silencesMs.get(i) > SILENCE_MAX_MS;
      if (running && stopped && before.nodes().stream().noneMatch(tolerance.faulty()::contains)) {
        return Optional.of(
            "%s stopped on %s at %s"
                .formatted(service, Timeline.names(before), seconds(sample.atMs())));
      }
      running = (running && !stopped) || (stayed && guest.wroteSince(before));
      before = guest;
    }
    return Optional.empty();
  }
}
