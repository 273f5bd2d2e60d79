package org.quorate.simulator;

import org.quorate.simulator.ha.Run;

/** The statistics of runs with the HA manager. */
abstract class HaRuns implements Seeds.Kind<Run.Report> {
  private long events;
  private long recoveries;

  /** The command that repeats this run. */
  abstract String replay(Run.Report report);

  @Override
  public Seeds.Result result(Run.Report report) {
    return new Seeds.Result(
        report.seed(),
        report.violation(),
        report.checks(),
        report.faults(),
        report.settledMs(),
        replay(report));
  }

  @Override
  public void add(Run.Report report) {
    events += report.events();
    recoveries += report.recoveries();
  }

  @Override
  public String progress() {
    return "%,d recoveries".formatted(recoveries);
  }

  @Override
  public String sum() {
    return "%,d events, %,d recoveries".formatted(events, recoveries);
  }

  @Override
  public String seconds(long ms) {
    return Long.toString(ms / 1000);
  }
}
