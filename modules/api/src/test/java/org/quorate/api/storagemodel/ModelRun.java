package org.quorate.api.storagemodel;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Runs the sequences of a range of seeds in parallel, and reports failures with their commands. */
final class ModelRun {
  /** Only this many failures are shrunk: a broken product fails most sequences the same way. */
  private static final int MAX_SHRUNK = Integer.getInteger("quorate.model.shrunk", 3);

  private final Settings settings;
  private final Statistics statistics = new Statistics();
  private final Set<String> shrunk = new HashSet<>();

  ModelRun(Settings settings) {
    this.settings = settings;
  }

  Statistics statistics() {
    return statistics;
  }

  /** Returns a report for each sequence that failed. */
  List<String> failures() throws InterruptedException, ExecutionException {
    List<Future<Optional<String>>> sequences = new ArrayList<>();
    try (ExecutorService workers = Executors.newFixedThreadPool(settings.parallel())) {
      for (long seed : settings.seeds()) {
        sequences.add(workers.submit(() -> run(seed)));
      }
    }
    System.out.println(statistics);
    List<String> failures = new ArrayList<>();
    for (Future<Optional<String>> sequence : sequences) {
      sequence.get().ifPresent(failures::add);
    }
    return failures;
  }

  private Optional<String> run(long seed) throws Exception {
    long began = System.nanoTime();
    Generator generator =
        settings.administrators()
            ? Generator.ofAdministrators(seed)
            : new Generator(seed, settings.datastores());
    Optional<List<Command>> selection = Settings.selection(generator);
    // Bounded, since a sequence may reach a state in which hardly any command applies.
    Iterator<Command> commands =
        selection
            .map(List::iterator)
            .orElse(
                IntStream.range(0, 1000 * settings.steps())
                    .mapToObj(generator::command)
                    .iterator());
    Sequence.Result result = Sequence.run(settings.forSeed(seed), commands, statistics);
    System.out.println( // one write, so that no log line splits what bin/test-storage-model counts
        "seed %d on %s: %s after %d steps, %d s"
            .formatted(
                seed,
                settings.kind(),
                result
                    .violation()
                    .map(violation -> violation.invariant + " broken")
                    .orElse("passed"),
                result.commands().size(),
                Duration.ofNanos(System.nanoTime() - began).toSeconds()));
    if (result.violation().isEmpty()) {
      if (Boolean.getBoolean("quorate.model.trace")) {
        System.out.println(String.join("\n", result.transcript()));
      }
      return Optional.empty();
    }
    if (selection.isEmpty() && isNew(result)) {
      result =
          Shrinker.shrink(
              result,
              settings.shrinkRuns(),
              fewer -> Sequence.run(settings.forSeed(seed), fewer.iterator(), new Statistics()));
    }
    String report = result.report("seed " + seed, settings.replay(seed, result.commands()));
    System.out.println(report);
    return Optional.of(report);
  }

  private synchronized boolean isNew(Sequence.Result result) {
    return shrunk.size() < MAX_SHRUNK
        && shrunk.add(
            result.violation().orElseThrow().invariant
                + " "
                + result.commands().getLast().operation()
                + result.commands().getLast().fault());
  }
}
