package org.quorate.testing.report;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.testing.report.Result.Outcome;

/**
 * Adds up the reports of runs of {@code ./check}, and gives the verdict. Each run also gets a file
 * {@code slowest.txt}.
 */
public final class Counts {
  /** The reason for skipping a case whose result is in another run's report. */
  public static final String ELSEWHERE = "runs with the other kernel";

  private static final int REASON_CHARACTERS_MAX = 600;

  public record Tally(long passed, long failed, long skipped) {
    public boolean isPass() {
      return failed == 0;
    }
  }

  private Counts() {}

  /** The arguments are the report directories, one for each run. */
  public static void main(String[] arguments) throws IOException {
    System.exit(passed(Stream.of(arguments).map(Path::of).toList(), System.out) ? 0 : 1);
  }

  static boolean passed(List<Path> runs, PrintStream out) throws IOException {
    Map<Path, List<Result>> byRun = new LinkedHashMap<>();
    for (Path run : runs) {
      List<Result> results = results(run);
      byRun.put(run, results);
      if (Files.isDirectory(run)) {
        Files.write(run.resolve("slowest.txt"), slowest(results));
      }
    }
    List<Result> all = byRun.values().stream().flatMap(List::stream).toList();
    for (Outcome outcome : List.of(Outcome.SKIPPED, Outcome.FAILED)) {
      for (Result result : all) {
        if (result.outcome() == outcome) {
          String reason = result.reason();
          out.printf(
              "%s %s: %s: %s%n",
              outcome,
              result.group(),
              result.name(),
              reason.substring(0, Math.min(reason.length(), REASON_CHARACTERS_MAX)));
        }
      }
    }
    for (Path run : runs) {
      out.printf("%-26s %s%n", run.getFileName(), line(byRun.getOrDefault(run, List.of())));
    }
    out.println(line(all));
    return count(all, Outcome.FAILED) == 0 && count(all, Outcome.PASSED) > 0;
  }

  /** Counts the tests of one report, or of all below a directory. */
  public static Tally tally(Path reports) throws IOException {
    List<Result> results = results(reports);
    return new Tally(
        count(results, Outcome.PASSED),
        count(results, Outcome.FAILED),
        count(results, Outcome.SKIPPED));
  }

  public static List<Path> reportsIn(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.walk(directory)) {
      return files.filter(file -> file.toString().endsWith(".xml")).sorted().toList();
    }
  }

  /**
   * Writes a report with one test, for a program that has left none.
   *
   * @param failure empty text if it has passed
   */
  public static void writeStage(Path report, String name, String failure) throws IOException {
    Files.writeString(
        report,
        "<testsuite><testcase classname=\"stage\" name=\"%s\">%s</testcase></testsuite>%n"
            .formatted(
                name.replaceAll("[<>&\"]", ""),
                failure.isEmpty() ? "" : "<failure message=\"" + failure + "\"/>"));
  }

  private static List<Result> results(Path run) throws IOException {
    List<Result> results = new ArrayList<>();
    reportsIn(run).forEach(report -> results.addAll(Result.readAll(report)));
    return results.isEmpty() ? List.of(Result.failure(run.toString(), "no test ran")) : results;
  }

  private static List<String> slowest(List<Result> results) {
    return results.stream()
        .collect(
            Collectors.groupingBy(
                result -> result.group().equals("stage") ? result.name() : result.group(),
                Collectors.summingDouble(Result::seconds)))
        .entrySet()
        .stream()
        .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
        .map(group -> "%6.0f s  %s".formatted(group.getValue(), group.getKey()))
        .toList();
  }

  private static String line(List<Result> results) {
    return "%d passed, %d failed, %d skipped"
        .formatted(
            count(results, Outcome.PASSED),
            count(results, Outcome.FAILED),
            count(results, Outcome.SKIPPED));
  }

  private static long count(List<Result> results, Outcome outcome) {
    return results.stream().filter(result -> result.outcome() == outcome).count();
  }
}
