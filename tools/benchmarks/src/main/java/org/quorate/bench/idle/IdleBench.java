package org.quorate.bench.idle;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;

/** {@code ./bench idle}. */
public final class IdleBench {
  private static final int NODES = 3;
  private static final double CPU_PERCENT_MAX = 2;
  private static final double RESIDENT_MIB_MAX = 500;
  private static final List<String> DAEMONS =
      List.of("quorate-clusterfs", "quorate-ha", "quorate-api");
  private static final String COROSYNC = "corosync";

  /** Between the last request and the measurement. */
  private static final Duration CALM = Duration.ofSeconds(45);

  private static final Duration WINDOW = Duration.ofMinutes(1);

  /** Long enough to include the work that runs only every ten minutes. */
  private static final int JUDGED_MINUTES = 10;

  private final LabPaths paths;
  private final PrintStream out;

  /**
   * @param home the repository's root
   */
  public IdleBench(Path home, PrintStream out) {
    this.paths = new LabPaths(home, home.resolve("tools/benchmarks/target/idle"));
    this.out = out;
  }

  /** Measures and prints. */
  public void run(int containers, int minutes) throws IOException {
    say("%s", Machine.here().before(Machine.currentLoad()));
    try {
      if (containers > 0) {
        paths.enableContainers();
      } else {
        Files.deleteIfExists(paths.containersMarker());
      }
      LabPlan plan = new BringUp(paths, new Progress(out)).up(Optional.of(NODES), true);
      IdleGuests guests = new IdleGuests(plan, paths, containers);
      LabNode master = guests.start();
      guests.browse(master);
      say(
          "%s is the HA master, and runs %d VMs and %d containers.",
          master.name(), IdleGuests.RUNNING - containers, containers);
      Map<String, Path> processes = processes(master);
      Waiting.pause(CALM);
      List<Map<String, Usage>> readings = new ArrayList<>(List.of(usage(processes)));
      for (int minute = 1; minute <= minutes; minute++) {
        Waiting.pause(WINDOW);
        readings.add(usage(processes));
        var unused = report("minute " + minute, readings.subList(minute - 1, minute + 1));
      }
      guests.requireUndisturbed(master);
      int skipped = Math.max(0, minutes - JUDGED_MINUTES);
      Usage all =
          report(
              "minutes " + (skipped + 1) + " to " + minutes,
              readings.subList(skipped, minutes + 1));
      verdict("CPU", percent(all.cpuSeconds() + all.childSeconds()), CPU_PERCENT_MAX, "%");
      verdict("memory", all.residentMib(), RESIDENT_MIB_MAX, "MiB");
    } finally {
      var unused = new Removal(paths).down();
    }
    say("%s", Machine.after(Machine.load()));
  }

  /** The directories in the node's /proc, which are read from outside. */
  private Map<String, Path> processes(LabNode node) {
    long init = ProcessId.read(paths.pid1(node)).orElseThrow().pid();
    Map<String, Path> processes = new LinkedHashMap<>();
    for (String name : Stream.concat(DAEMONS.stream(), Stream.of(COROSYNC)).toList()) {
      String pid = new NodeShell(paths).pid(node, name).orElseThrow();
      processes.put(name, Path.of("/proc/" + init + "/root/proc/" + pid));
    }
    return processes;
  }

  private static Map<String, Usage> usage(Map<String, Path> processes) throws IOException {
    Map<String, Usage> usage = new LinkedHashMap<>();
    for (Map.Entry<String, Path> process : processes.entrySet()) {
      usage.put(process.getKey(), Usage.of(process.getValue()));
    }
    return usage;
  }

  /** Prints the average minute between the readings, and returns that of the three daemons. */
  private Usage report(String title, List<Map<String, Usage>> readings) {
    Map<String, Usage> used = new LinkedHashMap<>(readings.getLast());
    readings.getFirst().forEach((name, earlier) -> used.merge(name, earlier, Usage::since));
    used.replaceAll((_, total) -> total.averageOf(readings.size() - 1));
    say("%n%-19s %% of a core  of it in programs  resident MiB  peak MiB", title);
    used.forEach(this::row);
    Usage all = DAEMONS.stream().map(used::get).reduce(Usage::plus).orElseThrow();
    row("the three daemons", all);
    return all;
  }

  private void row(String name, Usage used) {
    say(
        "%-19s %11.2f %18.2f %13.0f %9.0f",
        name,
        percent(used.cpuSeconds() + used.childSeconds()),
        percent(used.childSeconds()),
        used.residentMib(),
        used.peakMib());
  }

  private void verdict(String name, double value, double limit, String unit) {
    say(
        "%s: %.2f times the target of %.0f %s: %s",
        name, value / limit, limit, unit, value <= limit ? "PASS" : "MISS");
  }

  private static double percent(double seconds) {
    return 100 * seconds / WINDOW.toSeconds();
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }
}
