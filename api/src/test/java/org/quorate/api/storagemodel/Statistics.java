package org.quorate.api.storagemodel;

import java.util.Map;
import java.util.TreeMap;
/** Counts what a run exercised. */
final class Statistics {
  private final Map<String, Integer> counts = new TreeMap<>();

  synchronized void count(Object subject, String outcome) {
    counts.merge(subject + " " + outcome, 1, Integer::sum);
  }

  synchronized int of(Object subject, String outcome) {
    return counts.getOrDefault(subject + " " + outcome, 0);
  }

  /** Counts a check, and throws if it fails. */
  void require(Invariant invariant, boolean holds, String format, Object... arguments) {
    count(invariant, "checked");
    if (!holds) {
      throw new Invariant.Violation(invariant, format.formatted(arguments));
    }
  }

  /** One line for each subject: {@code MIGRATE done=12 refused=3}. */
  @Override
  public synchronized String toString() {
    Map<String, String> lines = new TreeMap<>();
    counts.forEach(
        (key, count) -> {
          String[] words = key.split(" ", 2);
          lines.merge(words[0], " " + words[1] + "=" + count, String::concat);
        });
    StringBuilder text = new StringBuilder();
    lines.forEach((subject, line) -> text.append("%-20s%s%n".formatted(subject, line)));
    return text.toString();
  }
}
