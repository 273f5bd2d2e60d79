package org.quorate.lab.nemesis.timeline;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The samples of one fault, in order.
 *
 * @param samples the first is from before the fault, with all hosts on and all guests running
 */
public record Timeline(List<Sample> samples) {
  /** A running guest writes twice a second. */
  private static final long WRITING_MS = 2000;

  /** Keeps its own copy, and refuses an empty one. */
  public Timeline {
    samples = List.copyOf(samples);
    if (samples.isEmpty()) {
      throw new IllegalArgumentException("a timeline needs the sample from before the fault");
    }
  }

  /** Formats a time or a duration. */
  public static String seconds(long ms) {
    return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
  }

  SortedSet<String> services() {
    return new TreeSet<>(samples.getFirst().guests().keySet());
  }

  SortedSet<String> nodes() {
    return new TreeSet<>(samples.getFirst().hosts().keySet());
  }

  /** Whether, at the end, every guest has a process that writes to its disk. */
  public boolean allGuestsRun() {
    return services().stream().allMatch(this::runs);
  }

  /** A recent write does not count if it may be that of a predecessor on another node. */
  private boolean runs(String service) {
    Sample last = samples.getLast();
    Sample.Guest now = last.guest(service);
    return !now.nodes().isEmpty()
        && samples.reversed().stream()
            .takeWhile(sample -> last.atMs() - sample.atMs() <= WRITING_MS)
            .map(sample -> sample.guest(service))
            .takeWhile(earlier -> earlier.nodes().equals(now.nodes()))
            .anyMatch(now::wroteSince);
  }

  /** The longest time without a write of any guest. */
  public long downtimeMs() {
    return services().stream().mapToLong(this::downtimeMs).max().orElse(0);
  }

  long downtimeMs(String service) {
    return silencesMs(service).stream().reduce(0L, Math::max);
  }

  /** For each sample, the time since the guest's last write. */
  List<Long> silencesMs(String service) {
    List<Long> silences = new ArrayList<>();
    Sample written = samples.getFirst();
    for (Sample sample : samples) {
      if (sample.guest(service).wroteSince(written.guest(service))) {
        written = sample;
      }
      silences.add(sample.atMs() - written.atMs());
    }
    return silences;
  }

  /** What happened to hosts and guests, for the fault's line of output. */
  public List<String> effects() {
    List<String> effects = new ArrayList<>();
    for (String node : nodes()) {
      lossOf(node).ifPresent(effects::add);
    }
    for (String service : services()) {
      String boot = samples.getFirst().guest(service).boot();
      List<Sample> held =
          samples.stream().filter(sample -> !sample.guest(service).held().isEmpty()).toList();
      if (!held.isEmpty()) {
        effects.add(
            service + " was held for " + seconds(held.getLast().atMs() - held.getFirst().atMs()));
      }
      samples.stream()
          .map(sample -> sample.guest(service))
          .filter(guest -> !guest.boot().equals(boot) && !guest.nodes().isEmpty())
          .findFirst()
          .ifPresent(guest ->
              effects.add(
                  "%s restarted on %s, downtime %s"
                      .formatted(service, names(guest), seconds(downtimeMs(service)))));
    }
    return effects;
  }

  /** Describes when the node's first boot ended, if it did. */
  Optional<String> lossOf(String node) {
    String boot = samples.getFirst().boot(node);
    return samples.stream()
        .filter(sample -> !sample.boot(node).equals(boot))
        .findFirst()
        .map(sample -> node + " was reset or powered off at " + seconds(sample.atMs()));
  }

  /** One line for each sample in which more than the guests' counters changed. */
  public List<String> changes() {
    List<String> lines = new ArrayList<>();
    String before = "";
    for (Sample sample : samples) {
      StringBuilder state = new StringBuilder("hosts " + new TreeMap<>(sample.hosts()));
      for (String service : services()) {
        Sample.Guest guest = sample.guest(service);
        state.append("; %s boot %s on [%s]".formatted(service, guest.boot(), names(guest)));
        state.append(guest.held().isEmpty() ? "" : ", held on " + new TreeSet<>(guest.held()));
      }
      state.append(sample.migrating() ? "; migrating" : "");
      if (!before.contentEquals(state)) {
        before = state.toString();
        lines.add(seconds(sample.atMs()) + ": " + before);
      }
    }
    return lines;
  }

  static String names(Sample.Guest guest) {
    return String.join(" and ", new TreeSet<>(guest.nodes()));
  }
}
