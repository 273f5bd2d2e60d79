package org.quorate.lab.access;

import static org.assertj.core.api.Assertions.fail;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Collects the violations of a scenario, so that one run reports them all. */
final class Findings {
  private record Occurrences(Set<String> accounts, String example) {}

  private static final int EXAMPLE_LENGTH = 400;

  private final Map<String, Occurrences> byViolation = new TreeMap<>();

  synchronized void add(String violation, Client client, String example) {
    String start = example.substring(0, Math.min(example.length(), EXAMPLE_LENGTH));
    byViolation
        .computeIfAbsent(violation, _ -> new Occurrences(new TreeSet<>(), start))
        .accounts()
        .add(client.name());
  }

  synchronized void assertNone() {
    if (!byViolation.isEmpty()) {
      fail(
          byViolation.entrySet().stream()
              .map(one ->
                  "* %s, as %s%n    e.g. %s"
                      .formatted(one.getKey(), one.getValue().accounts(), one.getValue().example()))
              .collect(Collectors.joining("\n", byViolation.size() + " violations:\n", "")));
    }
  }
}
