package org.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The verdicts in the repository. */
final class Verdicts {
  static final String FILE = "tools/testing/verified.tsv";

  private static final String HEADER =
      "# The last run of each class and script. Only ./check writes this file: see CONTRIBUTING.md.\n# "
          + Verdict.COLUMNS
          + "\n";

  private final Map<String, Verdict> byKey = new TreeMap<>();

  /**
   * A damaged line is reported and left out, so that its unit runs again. Of two lines for one
   * unit, as after a merge, the later run counts.
   */
  static Verdicts read(Path file) throws IOException {
    Verdicts verdicts = new Verdicts();
    String text = Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
    int number = 0;
    for (String line : text.lines().toList()) {
      number++;
      try {
        if (!line.startsWith("#") && !line.isBlank()) {
          verdicts.keepLater(Verdict.parse(line));
        }
      } catch (RuntimeException damaged) {
        System.err.printf("check: line %d of %s is no verdict, and is ignored%n", number, file);
      }
    }
    return verdicts;
  }

  void keepLater(Verdict verdict) {
    byKey.merge(
        verdict.key(), verdict, (old, given) -> given.time().isBefore(old.time()) ? old : given);
  }

  void replace(Verdict verdict) {
    byKey.put(verdict.key(), verdict);
  }

  Collection<Verdict> all() {
    return byKey.values();
  }

  Optional<Verdict> of(Unit unit) {
    return Optional.ofNullable(byKey.get(unit.key()));
  }

  Standing standing(Unit unit, Inputs inputs) {
    return of(unit)
        .map(verdict ->
            !verdict.passed()
                ? Standing.FAILED
                : verdict.inputs().equals(inputs.of(unit)) ? Standing.CURRENT : Standing.OUTDATED)
        .orElse(Standing.MISSING);
  }

  /** Replaces the file in one step, without the lines of units that no longer exist. */
  void write(Path root, Catalog catalog) throws IOException {
    Set<String> keys = catalog.units().stream().map(Unit::key).collect(Collectors.toSet());
    String text =
        all().stream()
            .filter(verdict -> keys.contains(verdict.key()))
            .map(verdict -> verdict.line() + "\n")
            .collect(Collectors.joining("", HEADER, ""));
    Path draft = Files.createDirectories(root.resolve("target")).resolve("verified.new");
    Files.deleteIfExists(draft);
    Files.writeString(draft, text, StandardOpenOption.CREATE_NEW, StandardOpenOption.DSYNC);
    Files.move(draft, root.resolve(FILE), StandardCopyOption.REPLACE_EXISTING);
  }
}
