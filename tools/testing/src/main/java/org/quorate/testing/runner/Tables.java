package org.quorate.testing.runner;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;

/** What {@code --status} and {@code --list} print. */
record Tables(Catalog catalog, Verdicts verdicts) {
  private static final int INDENT = 53;
  private static final int PATHS_WIDTH = 100;

  /** Returns whether every verdict is current. */
  boolean printStatus(Inputs inputs) {
    String row = "%-26s %8s %8s %8s %8s%n";
    Map<Standing, Integer> total = count(List.of(), inputs);
    boolean heading = false;
    for (SuiteRow suite : catalog.suites()) {
      // A suite that only repeats cases need not have run, but its failure counts.
      List<Unit> units =
          catalog.unitsOf(suite::equals).stream()
              .filter(
                  unit -> suite.distinct() || verdicts.standing(unit, inputs) == Standing.FAILED)
              .toList();
      Map<Standing, Integer> own = count(units, inputs);
      own.forEach((standing, number) -> total.merge(standing, number, Integer::sum));
      if (!Integer.valueOf(units.size()).equals(own.get(Standing.CURRENT))) {
        if (!heading) {
          System.out.printf(row, "SUITE", "CURRENT", "OUTDATED", "FAILED", "MISSING");
          heading = true;
        }
        print(row, suite.name(), own);
      }
    }
    for (Unit unit : catalog.units()) {
      verdicts
          .of(unit)
          .filter(verdict -> !verdict.passed())
          .ifPresent(verdict ->
              System.out.printf(
                  "FAILED %s (commit %s, %s)%n", unit.key(), verdict.commit(), verdict.time()));
    }
    System.out.printf(
        "%d current, %d outdated, %d failed, %d missing%n",
        total.get(Standing.CURRENT),
        total.get(Standing.OUTDATED),
        total.get(Standing.FAILED),
        total.get(Standing.MISSING));
    return !heading;
  }

  private static void print(String row, String name, Map<Standing, Integer> counts) {
    System.out.printf(
        row,
        name,
        counts.get(Standing.CURRENT),
        counts.get(Standing.OUTDATED),
        counts.get(Standing.FAILED),
        counts.get(Standing.MISSING));
  }

  private Map<Standing, Integer> count(List<Unit> units, Inputs inputs) {
    Map<Standing, Integer> counts = new EnumMap<>(Standing.class);
    for (Standing standing : Standing.values()) {
      counts.put(standing, 0);
    }
    units.forEach(unit -> counts.merge(verdicts.standing(unit, inputs), 1, Integer::sum));
    return counts;
  }

  void printList(List<String> names) {
    String row = "%-26s %7s %7s  %-7s  %s%n";
    System.out.printf(
        row, "SUITE", "MINUTES", "CPU", "KIND", "SUBJECT, AND THE PATHS THAT IT COVERS");
    for (SuiteRow suite : catalog.suites()) {
      if (names.isEmpty() || names.contains(suite.name())) {
        List<Unit> units = catalog.unitsOf(suite::equals);
        String subject = suite.subject() + (suite.distinct() ? "" : " (not in --all)");
        System.out.printf(row, suite.name(), wall(units), cpu(units), suite.kind().text(), subject);
        printWrapped(suite.paths());
      }
    }
    List<Unit> all = names.isEmpty() ? catalog.unitsOf(SuiteRow::distinct) : catalog.unitsOf(names);
    System.out.printf(
        row, names.isEmpty() ? "--all" : "total", wall(all), cpu(all), "", "if nothing overlaps");
    System.out.println(
        """
        The minutes are those of the verdicts; + means that a part has not been measured.
        MODULE:PACKAGE is a Java package of that module, MODULE:. its top package alone. \
        A suite also covers its own tests.\
        """);
  }

  private static void printWrapped(List<String> words) {
    StringBuilder line = new StringBuilder();
    for (String word : words) {
      if (!line.isEmpty() && line.length() + word.length() > PATHS_WIDTH) {
        System.out.println(" ".repeat(INDENT - 1) + line);
        line.setLength(0);
      }
      line.append(' ').append(word);
    }
    if (!line.isEmpty()) {
      System.out.println(" ".repeat(INDENT - 1) + line);
    }
  }

  private String wall(List<Unit> units) {
    return minutes(units, Verdict::wallSeconds);
  }

  private String cpu(List<Unit> units) {
    return minutes(units, verdict -> verdict.cpuSeconds().orElse(Double.NaN));
  }

  private String minutes(List<Unit> units, ToDoubleFunction<Verdict> seconds) {
    double[] known =
        units.stream()
            .flatMap(unit -> verdicts.of(unit).stream())
            .mapToDouble(seconds)
            .filter(Double::isFinite)
            .toArray();
    if (known.length == 0) {
      return "?";
    }
    long minutes = (long) Math.ceil(Arrays.stream(known).sum() / 60);
    return minutes + (known.length < units.size() ? "+" : "");
  }
}
