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

  private final Map<Unit, Outcome> outcomes = new LinkedHashMap<>();
  private Optional<Sample> previous = Optional.empty();
  private boolean over;

  RunningJob(Job job, Path root, Path reports, int number) throws IOException {
    this.job = job;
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

  /** Returns the outcomes that are new or have changed. */
  List<Outcome> poll() throws IOException {
    OptionalInt exitCode = process.exitCode();
    if (previous.isEmpty() && Files.exists(reports.resolve(PREPARED))) {
      previous = Optional.of(process.sample());
    }
    List<Outcome> changed = new ArrayList<>();
    for (Unit unit : job.units()) {
      if (!unit.isScript() && !outcomes.containsKey(unit) && hasReported(unit)) {
        changed.add(measure(unit, Counts.tally(reportOf(unit))));
      }
    }
    if (exitCode.isPresent()) {
      over = true;
      finish(exitCode.getAsInt(), changed);
      process.close(false);
    }
    return changed;
  }

  private void finish(int exitCode, List<Outcome> changed) throws IOException {
    Unit first = job.first();
    String ending = exitCode == 0 ? "" : "exit code " + exitCode;
    if (previous.isEmpty()) { // no unit has run, so none gets a verdict
      Counts.writeStage(
          reports.resolve("stage.xml"),
          "preparing " + first.suite().name(),
          "exit code " + exitCode);
    } else if (first.isScript()) {
      if (exitCode != 0 || Counts.reportsIn(reports).isEmpty()) {
        Counts.writeStage(reports.resolve("stage.xml"), first.name(), ending);
      }
      changed.add(measure(first, Counts.tally(reports)));
    } else if (outcomes.size() < job.units().size()) {
      for (Unit unit : job.units()) {
        if (!outcomes.containsKey(unit)) {
          Counts.writeStage(reportOf(unit), unit.name(), "the class did not run to its end");
          changed.add(measure(unit, Counts.tally(reportOf(unit))));
        }
      }
    } else if (exitCode != 0) { // such as a JVM that crashed after its last report
      Counts.writeStage(reports.resolve("stage.xml"), first.suite().name(), ending);
      Outcome last = outcomes().getLast();
      Outcome failed =
          new Outcome(last.unit, Counts.tally(reports.resolve("stage.xml")), last.used);
      outcomes.put(last.unit, failed);
      changed.add(failed);
    }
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
