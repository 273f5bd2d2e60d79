package org.quorate.simulator;

import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Selects a simulator's runs: one seed, whose events are printed, or many, which are summarized.
 */
final class Seeds {
  private static final int FOUND_A_VIOLATION = 1;

  @Option(
      names = "--seeds",
      paramLabel = "N",
      defaultValue = "500",
      description = "number of seeds (default: ${DEFAULT-VALUE})")
  long seeds;

  @Option(
      names = "--from",
      paramLabel = "S",
      defaultValue = "1",
      description = "the first seed (default: ${DEFAULT-VALUE})")
  long from;

  @Option(names = "--seed", paramLabel = "S", description = "run only this seed")
  @Nullable Long seed;

  @Option(names = "--trace", description = "with --seed: print the full event trace")
  boolean trace;

  @Option(
      names = "--all",
      description = "continue after an invariant violation, and count the violations")
  boolean all;

  private final Map<String, Long> checks = new TreeMap<>();
  private final Map<String, Long> faults = new TreeMap<>();
  private long runs;
  private long broken;
  private long slowestMs;

  /**
   * The result common to all kinds of runs.
   *
   * @param violation the violated invariant and the details; empty if none
   * @param checks how often each invariant was exercised
   * @param faults how often each fault type was injected
   * @param settledMs from healing until the cluster had converged
   * @param replay the command that repeats this run
   */
  record Result(
      long seed,
      Optional<String> violation,
      Map<String, Long> checks,
      Map<String, Long> faults,
      long settledMs,
      String replay) {}

  /** A kind of run, with its own statistics. */
  interface Kind<R> {
    int seedsPerLine();

    Result result(R report);

    R run(long seed);

    /**
     * Runs a seed and prints its events as they happen: all of them, or only the important ones.
     */
    R told(long seed, boolean everything, Consumer<String> line);

    /** The event log of a run that violated an invariant; empty if there is none. */
    List<String> story(long seed);

    void add(R report);

    /** A short summary of the runs so far. */
    String progress();

    /** The full summary. */
    String sum();

    /** Formats a time for this kind of run. */
    String seconds(long ms);
  }

  /** Runs the seeds, prints the results and returns the exit code. */
  <R> int run(Kind<R> kind, PrintWriter out) {
    if (seed != null) {
      R report = kind.told(seed, trace, out::println);
      Result result = add(kind, report);
      out.printf("seed %d: %s%n", result.seed(), result.violation().orElse("passed"));
    } else {
      many(kind, out);
    }
    out.printf("%,d seeds: %s%n", runs, kind.sum());
    out.println("checks: " + checks);
    out.println("faults: " + faults);
    out.printf(
        "%d invariant violations; settled at most %s s after healing%n",
        broken, kind.seconds(slowestMs));
    out.flush();
    return broken > 0 ? FOUND_A_VIOLATION : 0;
  }

  private <R> void many(Kind<R> kind, PrintWriter out) {
    for (long at = from; at < from + seeds && (all || broken == 0); at += kind.seedsPerLine()) {
      long end = Math.min(from + seeds, at + kind.seedsPerLine());
      for (R report : LongStream.range(at, end).parallel().mapToObj(kind::run).toList()) {
        Result result = add(kind, report);
        if (result.violation().isPresent()) {
          tell(kind, result, out);
        }
      }
      out.printf("%,d seeds, %s%n", runs, kind.progress());
      out.flush();
    }
  }

  private <R> Result add(Kind<R> kind, R report) {
    Result result = kind.result(report);
    runs++;
    broken += result.violation().isPresent() ? 1 : 0;
    slowestMs = Math.max(slowestMs, result.settledMs());
    result.checks().forEach((name, count) -> checks.merge(name, count, Long::sum));
    result.faults().forEach((name, count) -> faults.merge(name, count, Long::sum));
    kind.add(report);
    return result;
  }

  /** The first one is printed with its event log. */
  private void tell(Kind<?> kind, Result result, PrintWriter out) {
    out.printf("seed %d: %s%n", result.seed(), result.violation().orElse("passed"));
    if (broken == 1) {
      kind.story(result.seed()).forEach(line -> out.println("  " + line));
    }
    out.println("  repeat it with: " + result.replay());
    out.flush();
  }
}
