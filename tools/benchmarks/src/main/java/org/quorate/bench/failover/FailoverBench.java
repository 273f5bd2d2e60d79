package org.quorate.bench.failover;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.Failover;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.demo.Recovery;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;

/** Repeatedly fails the node that runs the guest, in a dedicated lab. */
public final class FailoverBench {
  private static final int NODES = 3;

  /** The time for a returned node to finish its startup work. */
  private static final Duration CALM = Duration.ofSeconds(5);

  private final LabPaths paths;
  private final int runs;
  private final boolean timelines;
  private final Setting setting;
  private final PrintStream out;

  /**
   * @param home the repository's root
   * @param timelines whether to print each failover's timeline
   */
  public FailoverBench(Path home, int runs, boolean timelines, Setting setting, PrintStream out) {
    this.setting = setting;
    this.paths = new LabPaths(home, home.resolve("tools/benchmarks/target/failover"));
    this.runs = runs;
    this.timelines = timelines;
    this.out = out;
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }

  /**
   * Measures and reports.
   *
   * @param guests how many guests the failing node runs
   */
  public void run(int guests) throws IOException {
    say("%s", Machine.here().before(Machine.currentLoad()));
    List<Phases> all = new ArrayList<>();
    List<Long> peerMs = List.of();
    try {
      if (setting.containers()) {
        paths.enableContainers();
      } else {
        Files.deleteIfExists(paths.containersMarker());
      }
      LabPlan plan = new BringUp(paths, new Progress(out)).up(Optional.of(NODES), true);
      if (setting.tokenMs() > 0) {
        setToken(plan, setting.tokenMs());
      }
      if (!setting.fenceDevices()) {
        new FenceDevices(plan, paths).removeAll();
      } else if (setting.scenario() == Scenario.POWER_BMC_ONLY) {
        new FenceDevices(plan, paths).removePdus();
      }
      if (setting.containers()) {
        new ContainerRuns(plan, paths, out).measure(runs, setting.scenario());
      } else if (guests > 1) {
        new WholeNodeRuns(plan, paths, guests, out).measure(runs, setting.scenario());
      } else {
        LabNode host = measure(plan, all);
        if (setting.peer() && setting.byBmc()) {
          peerMs = new PacemakerRuns(plan, paths, out).measure(runs, host, CALM);
        }
      }
    } finally {
      var unused = new Removal(paths).down();
      if (!all.isEmpty()) {
        say("");
        Phases.table(all, setting).forEach(line -> say("%s", line));
      }
      if (!peerMs.isEmpty()) {
        say("%s", Phases.besidePacemaker(all, peerMs));
      }
    }
    say("%s", Machine.after(Machine.load()));
  }

  /** As an administrator does: in /etc/pve, with the next version. */
  private void setToken(LabPlan plan, int tokenMs) {
    NodeShell shell = new NodeShell(paths);
    LabNode first = plan.nodes().getFirst();
    String file = "/etc/pve/corosync.conf";
    String others =
        shell
            .command(first, "cat", file)
            .check()
            .replaceAll("(?m)^ *token(_coefficient)?:.*\n", "");
    String text =
        Pattern.compile("config_version: ([0-9]+)")
            .matcher(others)
            .replaceFirst(version ->
                "config_version: %d\n  token: %d\n  token_coefficient: 0"
                    .formatted(Long.parseLong(version.group(1)) + 1, tokenMs));
    var written = shell.command(first, "tee", file + ".new").reading(text).check();
    var placed = shell.command(first, "mv", file + ".new", file).check();
    for (LabNode node : plan.nodes()) {
      new Waiting("the new token", paths.logs(node).toString(), Duration.ofSeconds(30))
          .until(() ->
              shell
                  .command(node, "corosync-cmapctl", "-g", "runtime.config.totem.token")
                  .run()
                  .out()
                  .strip()
                  .endsWith("= " + tokenMs));
    }
  }

  /** Returns the node that runs the guest in the end. */
  private LabNode measure(LabPlan plan, List<Phases> all) throws IOException {
    HeartbeatGuest guest = new HeartbeatGuest(plan, paths);
    Failover failover = new Failover(plan, paths, new Progress(out));
    LabNode host = plan.nodes().getFirst();
    guest.create(host);
    guest.makeHighlyAvailable(host);
    String boot = guest.firstBeat(host);
    for (int run = 1; run <= runs; run++) {
      new FenceDevices(plan, paths).awaitVerified();
      Waiting.pause(CALM);
      Recovery recovery = failover.of(setting.scenario().fault, host, guest, boot);
      List<String> qemu = NodeFiles.of(paths, recovery.host()).commandLine(HeartbeatGuest.VMID);
      Phases phases = Phases.of(recovery, BareStarts.of(paths, recovery.host(), List.of(qemu)));
      all.add(phases);
      say("%3d  %s", run, phases);
      if (timelines) {
        recovery.timeline().forEach(line -> say("%s", line));
      }
      failover.rejoin(host);
      host = recovery.host();
      boot = guest.firstBeat(host);
    }
    return host;
  }
}
