package org.quorate.testing.runner;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.quorate.testing.report.Counts;
import org.quorate.testing.report.Counts.Tally;
import org.quorate.testing.runner.JobProcess.Sample;

/**
 * Follows a job's reports. Classes run one after the other, so each is charged with the time since
 * the previous report, and the first also with the start of Maven.
 */
final class RunningJob {
  /** Written by the step when the suite's preparation is over, which is not measured. */
  private static final String PREPARED = "prepared";

  /**
   * Of its assumed load. With it, three jobs that were never measured do not fit on two processors.
   */
  private static final double UNMEASURED_PART = 0.7;

  record Outcome(Unit unit, Tally tally, Sample used) {}

  final Job job;
  final Path reports;
  final JobProcess process;

  private final Path root;
  private final Map<Unit, Outcome> outcomes = new LinkedHashMap<>();
  private Optional<Sample> previous = Optional.empty();
  private boolean over;

  RunningJob(Job job, Path root, Path reports, int number) throws IOException {
    this.job = job;
    this.root = root;
    this.reports = reports;
    this.process = new JobProcess(job, root, reports, number);
  }

  boolean isOver() {
    return over;
  }

  List<Outcome> outcomes() {
    return List.copyOf(outcomes.values());
  }

  /**
   * A job may be in a quiet phase, or get less than it asks for, so its usual load still counts.
   */
  double load() {
    double recent = process.recentLoad().orElse(job.load());
    return Math.max(recent, job.measured() ? job.load() : job.load() * UNMEASURED_PART);
  }

  List<Unit> unreported() {
    return job.units().stream().filter(unit -> !outcomes.containsKey(unit)).toList();
  }

  /** Of a job that is over: the classes that shared it, and did not report. */
  List<Unit> suspects() {
    return previous.isPresent() ? unreported() : List.of();
  }

  /** Returns the outcomes that are new or have changed. */
  List<Outcome> poll() throws IOException {
    if (previous.isPresent() && process.sample().minus(previous.get()).wall() > job.secondsMax()) {
      process.terminate();
      process.close();
      over = true;
      return finish("ended after %.0f s without a result".formatted(job.secondsMax()));
    }
    OptionalInt exitCode = process.exitCode();
    if (previous.isEmpty() && Files.exists(reports.resolve(PREPARED))) {
      previous = Optional.of(process.sample());
    }
    List<Outcome> changed = new ArrayList<>();
    for (Unit unit : unreported()) {
      if (!unit.isScript()
          && hasReported(unit)
          && (exitCode.isPresent() || !reportsInParts(unit))) {
        changed.add(measure(unit, Counts.tally(reportOf(unit))));
      }
    }
    if (exitCode.isPresent()) {
      over = true;
      changed.addAll(finish(exitCode.getAsInt() == 0 ? "" : "exit code " + exitCode.getAsInt()));
      process.close();
    }
    return changed;
  }

  /**
   * @param failure of the job's process; empty text if it has succeeded
   */
  private List<Outcome> finish(String failure) throws IOException {
    Unit first = job.first();
    Path stage = reports.resolve("stage.xml");
    if (previous.isEmpty()) { // no unit has run, so none gets a verdict
      Counts.writeStage(
          stage, "preparing " + first.suite().name(), failure.isEmpty() ? "no step" : failure);
      return List.of();
    }
    if (first.isScript()) {
      if (!failure.isEmpty() || Counts.reportsIn(reports).isEmpty()) {
        Counts.writeStage(stage, first.name(), failure);
      }
      return List.of(measure(first, Counts.tally(reports)));
    }
    if (unreported().isEmpty()) {
      if (failure.isEmpty()) {
        return List.of();
      }
      // Such as a JVM that crashed after its last report.
      Counts.writeStage(stage, first.suite().name(), failure);
      Outcome last = outcomes().getLast();
      outcomes.put(last.unit, new Outcome(last.unit, Counts.tally(stage), last.used));
      return List.of(outcomes().getLast());
    }
    String reason = "did not run to its end" + (failure.isEmpty() ? "" : ": " + failure);
    if (unreported().size() > 1) {
      Counts.writeStage(
          stage, first.suite().name(), "a class " + reason + "; the rest is repeated");
      return List.of();
    }
    Unit unit = unreported().getFirst();
    Counts.writeStage(reportOf(unit), unit.name(), "the class " + reason);
    return List.of(measure(unit, Counts.tally(reportOf(unit))));
  }

  /** Surefire writes the report again after each nested class. */
  private boolean reportsInParts(Unit unit) throws IOException {
    return Files.readString(root.resolve(unit.source().orElseThrow()), ISO_8859_1)
        .contains("@Nested");
  }

  /** After the job was ended: what its programs reported of that is no failure of a test. */
  void discardUnfinishedReports() throws IOException {
    List<Path> finished = outcomes.keySet().stream().map(this::reportOf).toList();
    for (Path report : Counts.reportsIn(reports)) {
      if (!finished.contains(report)) {
        Files.delete(report);
      }
    }
  }

  private Outcome measure(Unit unit, Tally tally) {
    Sample now = process.sample();
    Outcome outcome = new Outcome(unit, tally, now.minus(previous.orElse(now)));
    previous = Optional.of(now);
    outcomes.put(unit, outcome);
    return outcome;
  }

  private Path reportOf(Unit unit) {
    return reports.resolve("TEST-" + unit.className() + ".xml");
  }

  /** Surefire does not write a report in one step. */
  private boolean hasReported(Unit unit) throws IOException {
    if (!Files.exists(reportOf(unit))) {
      return false;
    }
    String text = new String(Files.readAllBytes(reportOf(unit)), ISO_8859_1);
    return text.contains("<testcase ") && text.strip().endsWith("</testsuite>");
  }
}
