package org.quorate.bench.failover;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.Failover;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;

/**
 * Fails a node that runs many HA guests, and compares their starts with those of bare QEMUs. The
 * guests have {@code freeze: 1}, so that their boot takes no CPU time. The nodes fail in turn: one
 * of the two survivors has always just booted.
 */
final class WholeNodeRuns {
  private static final double RATIO_MAX = 2;
  private static final int FIRST_VMID = 1001;
  private static final Duration CALM = Duration.ofSeconds(10);
  private static final Duration LIMIT = Duration.ofMinutes(5);

  /** Arguments: the guests' ids. */
  private static final String CREATE =
      """
      for id; do
        mkdir -p /mnt/shared/images/$id
        truncate -s 1G /mnt/shared/images/$id/vm-$id-disk-0.raw
        printf -v config '%s\\n' 'cpu: qemu64' 'freeze: 1' 'memory: 96' 'vga: none' \\
          "net0: virtio=02:00:00:00:${id:0:2}:${id:2:2},bridge=vmbr0" \\
          "virtio0: shared:$id/vm-$id-disk-0.raw,size=1G"
        echo -n "$config" >/etc/pve/local/qemu-server/$id.conf
      done
      """;

  private static final String MANAGE =
      """
      mkdir -p /etc/pve/ha
      printf 'vm: %s\\n\\tstate started\\n\\n' "$@" >/etc/pve/ha/resources.new
      mv /etc/pve/ha/resources.new /etc/pve/ha/resources.cfg
      """;

  private static final String UNMANAGE =
      """
      : >/etc/pve/ha/resources.cfg
      while grep -q '"vm:' /etc/pve/ha/manager_status; do sleep 0.1; done
      """;

  private static final String STOP = "pvesh create /nodes/localhost/stopall --timeout 0";

  private static final String COLLECT =
      """
      for file in /etc/pve/nodes/*/qemu-server/*.conf; do
        [ "$file" = "/etc/pve/nodes/$HOSTNAME/qemu-server/${file##*/}" ] || mv "$file" /etc/pve/local/qemu-server/
      done
      """;

  /**
   * One failover, in seconds.
   *
   * @param first from the proof of fencing to the first QEMU's PID file
   * @param rest from there to the end of the last start
   * @param bare the same for bare QEMUs
   */
  private record Run(double first, double rest, double bare) {
    double ratio() {
      return rest / bare;
    }
  }

  private final LabPlan plan;
  private final LabPaths paths;
  private final PrintStream out;
  private final Failover failover;
  private final List<Integer> guests;

  WholeNodeRuns(LabPlan plan, LabPaths paths, int guests, PrintStream out) {
    this.plan = plan;
    this.paths = paths;
    this.out = out;
    this.failover = new Failover(plan, paths, new Progress(out));
    this.guests = IntStream.range(FIRST_VMID, FIRST_VMID + guests).boxed().toList();
  }

  void measure(int runs, Scenario scenario) throws IOException {
    List<Run> all = new ArrayList<>();
    bash(plan.nodes().getFirst(), CREATE);
    for (int number = 1; number <= runs; number++) {
      LabNode victim = plan.nodes().get((number - 1) % plan.size());
      Run run = fail(victim, scenario);
      all.add(run);
      say(
          "%3d  first start %.2f s after the proof, the last +%.2f s; bare QEMUs %.2f s; ratio %.2f",
          number, run.first(), run.rest(), run.bare(), run.ratio());
      if (number < runs) {
        bash(plan.nodes().get(number % plan.size()), UNMANAGE);
        survivors(victim).forEach(node -> bash(node, STOP));
        failover.rejoin(victim);
        bash(plan.nodes().get(number % plan.size()), COLLECT);
      }
    }
    double ratio = median(all, Run::ratio);
    say("%n%d guests, medians of %d failovers", guests.size(), runs);
    say("from the proof to the first start  %6.2f s", median(all, Run::first));
    say("from the first start to the last   %6.2f s", median(all, Run::rest));
    say("bare QEMUs, %d at a time            %6.2f s", BareStarts.PARALLEL, median(all, Run::bare));
    say(
        "ratio                              %6.2f     target %.0f: %s",
        ratio, RATIO_MAX, ratio <= RATIO_MAX ? "PASS" : "MISS");
  }

  private Run fail(LabNode victim, Scenario scenario) throws IOException {
    long managedMs = System.currentTimeMillis();
    bash(victim, MANAGE);
    awaitStarts(List.of(victim), managedMs);
    new FenceDevices(plan, paths).awaitVerified();
    Waiting.pause(CALM);

    List<LabNode> survivors = survivors(victim);
    long faultMs = failover.inject(scenario.fault, victim);
    awaitStarts(survivors, faultMs);
    long firstMs = Long.MAX_VALUE;
    long lastMs = 0;
    List<List<String>> commandLines = new ArrayList<>();
    for (LabNode survivor : survivors) {
      NodeFiles files = NodeFiles.of(paths, survivor);
      for (int vmid : guests) {
        if (Files.exists(files.pidFile(vmid))) {
          firstMs = Math.min(firstMs, NodeFiles.writtenMs(files.pidFile(vmid)));
          lastMs = Math.max(lastMs, NodeFiles.writtenMs(files.taskIndex()));
          commandLines.add(files.commandLine(vmid));
        }
      }
    }
    long provenMs = failover.provenMs(victim, survivors.getFirst(), faultMs);
    Waiting.pause(CALM.dividedBy(2));
    BareStarts bare = BareStarts.of(paths, survivors.getFirst(), commandLines);
    return new Run(
        (firstMs - provenMs) / 1e3,
        (lastMs - firstMs) / 1e3,
        (bare.readyMs() - bare.firstPidMs()) / 1e3);
  }

  private List<LabNode> survivors(LabNode victim) {
    return plan.nodes().stream().filter(node -> !node.equals(victim)).toList();
  }

  /** Waits until a start task of each guest has succeeded on one of these nodes since then. */
  private void awaitStarts(List<LabNode> nodes, long sinceMs) {
    List<NodeFiles> files = nodes.stream().map(node -> NodeFiles.of(paths, node)).toList();
    new Waiting("the start of all guests", paths.logs(nodes.getFirst()).toString(), LIMIT)
        .until(() ->
            files.stream().mapToLong(node -> starts(node, sinceMs / 1000)).sum() >= guests.size());
  }

  private static long starts(NodeFiles node, long sinceSeconds) {
    try {
      return !Files.exists(node.taskIndex())
          ? 0
          : Files.readAllLines(node.taskIndex()).stream()
              .filter(line -> line.contains(":qmstart:") && line.endsWith(" OK"))
              .filter(line -> Long.parseLong(line.split(":", -1)[4], 16) >= sinceSeconds)
              .count();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  private void bash(LabNode node, String script) {
    List<String> argv = new ArrayList<>(List.of("bash", "-ec", script, "bench"));
    guests.forEach(vmid -> argv.add(vmid.toString()));
    var unused =
        new NodeShell(paths).command(node, argv.toArray(String[]::new)).within(LIMIT).check();
  }

  private static double median(List<Run> runs, ToDoubleFunction<Run> value) {
    double[] sorted = runs.stream().mapToDouble(value).sorted().toArray();
    return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }
}
