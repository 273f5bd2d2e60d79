package org.quorate.testing.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;

/** The suites and their units, in the order of {@code suites.tsv}. */
record Catalog(List<SuiteRow> suites, List<Unit> units) {
  /** Lists and runs the steps of {@code suites.bash}. */
  static final String STEPS = "tools/testing/check/steps";

  private static final String TABLE = "tools/testing/check/suites.tsv";

  static Catalog read(WorkTree tree) throws IOException {
    Map<String, SuiteRow> suites = new LinkedHashMap<>();
    Files.readAllLines(tree.root().resolve(TABLE)).stream()
        .filter(line -> !line.startsWith("#"))
        .map(SuiteRow::parse)
        .forEach(suite -> suites.put(suite.name(), suite));
    String listing =
        tree.output(STEPS, "list").orElseThrow(() -> new IOException(STEPS + " list has failed"));
    Map<String, String> preparations = new HashMap<>();
    List<Unit> units = new ArrayList<>();
    for (String line : listing.lines().toList()) {
      String[] column = line.split("\t", -1); // suite, type, number, label, sources, definition
      SuiteRow suite = Objects.requireNonNull(suites.get(column[0]), line);
      if (column[1].equals("preparation")) {
        preparations.merge(suite.name(), column[5] + "\n", String::concat);
        continue;
      }
      String definition = preparations.getOrDefault(suite.name(), "") + column[5];
      Step step = new Step(suite, Integer.parseInt(column[2]), column[3], definition);
      if (column[1].equals("script")) {
        units.add(new Unit(step, Optional.empty()));
      } else if (column[4].isBlank()) {
        throw new IOException("step %d of %s has no class".formatted(step.number(), suite.name()));
      } else {
        for (String source : column[4].strip().split(" ")) {
          units.add(new Unit(step, Optional.of(source)));
        }
      }
    }
    Map<String, Unit> byKey = new HashMap<>();
    for (Unit unit : units) {
      if (byKey.put(unit.key(), unit) != null) {
        throw new IOException("two units have the name " + unit.key());
      }
    }
    return new Catalog(List.copyOf(suites.values()), List.copyOf(units));
  }

  List<Unit> unitsOf(Collection<String> names) {
    return unitsOf(suite -> names.contains(suite.name()));
  }

  List<Unit> unitsOf(Predicate<SuiteRow> selected) {
    return units.stream().filter(unit -> selected.test(unit.suite())).toList();
  }
}
