package org.quorate.testing.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.quorate.testing.runner.RunningJob.Outcome;

/** Turns outcomes into verdicts, as long as the tree is the commit with which the run began. */
final class Recorder {
  /** The verdicts of this run alone, which a bare system hands back with its reports. */
  private static final String OF_THIS_RUN = "target/check/verified.tsv";

  private final WorkTree tree;
  private final Catalog catalog;
  private final Inputs inputs;
  private final Verdicts before;

  /** Empty when nothing is recorded. */
  private Optional<String> commit;

  private Optional<String> refusal = Optional.empty();

  Recorder(WorkTree tree, Catalog catalog, Inputs inputs, Verdicts before, boolean wanted)
      throws IOException {
    this.tree = tree;
    this.catalog = catalog;
    this.inputs = inputs;
    this.before = before;
    this.commit = wanted ? tree.head() : Optional.empty();
    if (wanted && commit.isEmpty()) {
      refuse("This is no git checkout, so no verdicts are recorded.");
    }
    Files.deleteIfExists(tree.root().resolve(OF_THIS_RUN));
    requireCleanTree();
    if (commit.isPresent()) {
      catalog.units().forEach(inputs::of); // before any file can change
    }
  }

  private void requireCleanTree() {
    List<String> changed = commit.map(tree::changedSince).orElse(List.of());
    if (!changed.isEmpty()) {
      refuse(
          "%s differs from commit %s, so this run records no further verdicts."
              .formatted(changed.getFirst(), commit.orElseThrow()));
    }
  }

  private void refuse(String reason) {
    System.out.println(reason);
    refusal = Optional.of(reason);
    commit = Optional.empty();
  }

  /** Why verdicts that were wanted are not recorded. */
  Optional<String> refusal() {
    return refusal;
  }

  void record(List<Outcome> outcomes) throws IOException {
    if (outcomes.isEmpty()) {
      return;
    }
    requireCleanTree();
    if (commit.isEmpty()) {
      return;
    }
    Verdicts verdicts = Verdicts.read(tree.root().resolve(Verdicts.FILE));
    for (Outcome outcome : outcomes) {
      // A class with a skipped test has neither failed nor passed.
      if (outcome.tally().failed() > 0 || outcome.tally().skipped() == 0) {
        Verdict verdict = verdictOf(outcome);
        verdicts.replace(verdict);
        Files.writeString(
            tree.root().resolve(OF_THIS_RUN),
            verdict.line() + "\n",
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND);
      }
    }
    verdicts.write(tree.root(), catalog);
  }

  private Verdict verdictOf(Outcome outcome) throws IOException {
    Unit unit = outcome.unit();
    return new Verdict(
        unit.suite().name(),
        unit.name(),
        outcome.tally().isPass() ? before.of(unit).map(Verdict::passes).orElse(0) + 1 : 0,
        inputs.of(unit),
        commit.orElseThrow(),
        Instant.now().truncatedTo(ChronoUnit.SECONDS),
        outcome.tally().passed() + outcome.tally().failed(),
        outcome.used().wall(),
        outcome.used().cpu(),
        system());
  }

  private static String system() throws IOException {
    String release =
        Files.readAllLines(Path.of("/etc/os-release")).stream()
            .filter(line -> line.startsWith("ID=") || line.startsWith("VERSION_ID="))
            .sorted()
            .map(line -> line.substring(line.indexOf('=') + 1).replace("\"", ""))
            .reduce("", String::concat);
    return release + " jdk" + System.getProperty("java.version");
  }
}
