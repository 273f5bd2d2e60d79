package org.quorate.lab.command;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.lab.nemesis.cluster.ClusterNemesis;
import org.quorate.lab.nemesis.cluster.Fault;
import org.quorate.lab.nemesis.cluster.Schedule;
import org.quorate.lab.nemesis.cluster.Setup;
import org.quorate.lab.nemesis.cluster.Target;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.setup.Requirements;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "cluster",
    description = {
      "Run an HA guest on every node, and give one node at a time a fault. Checks that no guest"
          + " has two writers, that every guest runs again within 90 s, and that the other nodes"
          + " keep their guests and their power.",
      "A guest may reboot only if its host fails or it fails over; after cut-all, an outage of all"
          + " nodes, none may.",
      "Exits with 1 after a violation, or if a fault had no effect. End another lab first."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  ./lab nemesis cluster --minutes 60",
      "  ./lab nemesis cluster --nodes 2 --qdevice --no-fence-devices --minutes 30",
      "  ./lab nemesis cluster --faults hung-disk,pause-ha --target master --rounds 2"
    })
final class ClusterNemesisCommand extends LabCommand {
  private static final double MINUTES_DEFAULT = 10;

  /** A day, because the nodes' logs are not rotated. */
  private static final double MINUTES_MAX = 24 * 60;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      description = "Number of nodes (default: 3, or 2 with --qdevice).")
  @Nullable Integer nodes;

  @Option(names = "--qdevice", description = "Two nodes and a QDevice.")
  boolean qdevice;

  @Option(names = "--no-fence-devices", description = "Rely on leases and watchdogs alone.")
  boolean noFenceDevices;

  @Option(
      names = "--minutes",
      paramLabel = "M",
      description = "Begin no fault after this time (default: 10, unless --rounds is given).")
  @Nullable Double minutes;

  @Option(names = "--rounds", paramLabel = "N", description = "End after this many faults.")
  @Nullable Integer rounds;

  @Option(
      names = "--seed",
      paramLabel = "N",
      description = "Repeat the fault sequence of an earlier run.")
  long seed = ThreadLocalRandom.current().nextInt(1, Integer.MAX_VALUE);

  @Option(
      names = "--faults",
      paramLabel = "FAULT",
      split = ",",
      description = "Only these faults (default: ${DEFAULT-VALUE}).")
  List<String> faults = Stream.of(Fault.values()).map(Fault::toString).toList();

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description =
          "The duration of each fault (default: 1 to 45 at random). One of 30 or more lasts until all guests run.")
  @Nullable Integer seconds;

  @Option(
      names = "--target",
      paramLabel = "ROLE",
      description = "The faulty node's role: ${COMPLETION-CANDIDATES} (default: at random).")
  @Nullable Target target;

  @Override
  public Integer call() throws IOException {
    Setup setup =
        new Setup(Optional.ofNullable(nodes).orElse(qdevice ? 2 : 3), qdevice, !noFenceDevices);
    Schedule schedule =
        new Schedule(
            seed,
            faults.stream().map(Fault::named).toList(),
            Optional.ofNullable(seconds),
            Optional.ofNullable(target));
    double limit =
        Optional.ofNullable(minutes).orElse(rounds == null ? MINUTES_DEFAULT : MINUTES_MAX);
    int roundsMax = Optional.ofNullable(rounds).orElse(Integer.MAX_VALUE);
    if (!(limit > 0 && limit <= MINUTES_MAX) || roundsMax < 1) {
      throw new LabFailure(
          "--minutes must be positive and at most a day, and --rounds at least 1.");
    }
    Requirements.checkMachine();
    LabPaths own = new LabPaths(paths.home(), paths.state().resolve("nemesis"));
    Duration duration = Duration.ofMillis(Math.round(limit * 60_000));
    return new ClusterNemesis(own, setup, schedule, progress()).run(duration, roundsMax) ? 0 : 1;
  }
}
