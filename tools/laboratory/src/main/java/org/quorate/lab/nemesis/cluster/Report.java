package org.quorate.lab.nemesis.cluster;

import static org.quorate.lab.nemesis.timeline.Timeline.seconds;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The output of a run: lines for each round, and a summary. Only {@link #add} changes the fields.
 */
final class Report {
  private final Map<Fault, Integer> hits = new TreeMap<>();
  private final List<String> missed = new ArrayList<>();
  private final List<String> starved = new ArrayList<>();
  private final List<String> violated = new ArrayList<>();
  private int rounds;
  private long samples;
  private long downtimeMaxMs;
  private long delayMaxMs;

  /** Records the next round, and returns its line, followed by one for each violation. */
  List<String> add(Fault fault, String node, Round.Result result) {
    String round = "#" + ++rounds;
    samples += result.timeline().samples().size();
    downtimeMaxMs = Math.max(downtimeMaxMs, result.timeline().downtimeMs());
    delayMaxMs = Math.max(delayMaxMs, result.delayMs());
    List<String> notes = new ArrayList<>();
    if (!result.violations().isEmpty()) {
      violated.add(round);
      notes.add("VIOLATION");
    }
    if (result.hit()) {
      hits.merge(fault, 1, Integer::sum);
    } else {
      missed.add(round);
      notes.add("NO EFFECT");
    }
    if (notes.isEmpty()) {
      notes.add("ok");
    }
    notes.addAll(result.timeline().effects());
    if (result.delayMs() >= SchedulingDelay.STARVED_MS) {
      starved.add(round);
      notes.add("STARVED: scheduling delay of " + seconds(result.delayMs()));
    }
    String duration = fault.lasts() ? " for " + seconds(result.lastedMs()) : "";
    List<String> lines = new ArrayList<>();
    lines.add(
        "%s %s%s%s on %s: %s"
            .formatted(round, fault, result.details(), duration, node, String.join("; ", notes)));
    result.violations().forEach(found -> lines.add("  " + found.promise() + ": " + found.what()));
    return lines;
  }

  /** Whether there was a fault, each took effect, and none broke a promise. */
  boolean passed() {
    return rounds > 0 && missed.isEmpty() && violated.isEmpty();
  }

  List<String> summary() {
    return List.of(
        "Rounds: %d; samples checked: %d; longest guest downtime: %s."
            .formatted(rounds, samples, seconds(downtimeMaxMs)),
        "Faults that took effect: " + hits + ".",
        "Rounds whose fault had no effect: " + list(missed) + ".",
        "Rounds in which this machine was starved: %s; longest scheduling delay: %d ms."
            .formatted(list(starved), delayMaxMs),
        "Rounds with violations: " + list(violated) + ".");
  }

  private static String list(List<String> rounds) {
    return rounds.isEmpty() ? "none" : String.join(", ", rounds);
  }
}
