package org.quorate.bench.failover;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.demo.Failover;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;

/** Compares a container's failover with bare {@code lxc-start}, and listing with that of VMs. */
final class ContainerRuns {
  private static final double OVERHEAD_MAX_S = 0.5;
  private static final int LISTED = 200;
  private static final int LISTINGS = 15;

  /** A node that has just returned compiles code and runs its first health checks for this long. */
  private static final Duration CALM = Duration.ofSeconds(15);

  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** The same root, init, ID map and network, on a volume that is already mounted. */
  private static final String BARE =
      """
      mkdir -p /run/bare/c
      cat >/run/bare/c/config <<END
      lxc.include = /usr/share/lxc/config/common.conf
      lxc.include = /usr/share/lxc/config/userns.conf
      lxc.hook.mount =
      lxc.hook.post-stop =
      lxc.mount.auto = sys:mixed
      lxc.rootfs.path = dir:/var/lib/lxc/%d/rootfs
      lxc.mount.entry = %s witness none bind
      lxc.init.cmd = %s
      lxc.idmap = u 0 100000 65536
      lxc.idmap = g 0 100000 65536
      lxc.net.0.type = veth
      lxc.net.0.link = vmbr0
      END
      chmod g+x /var/lib/lxc/%1$d
      date +%%s%%3N
      lxc-start -P /run/bare -n c
      """
          .formatted(HeartbeatContainer.VMID, HeartbeatContainer.WITNESS, HeartbeatContainer.INIT);

  private final LabPlan plan;
  private final LabPaths paths;
  private final PrintStream out;
  private final NodeShell shell;
  private final HeartbeatContainer container;
  private String boot = "";

  ContainerRuns(LabPlan plan, LabPaths paths, PrintStream out) {
    this.plan = plan;
    this.paths = paths;
    this.out = out;
    this.shell = new NodeShell(paths);
    this.container = new HeartbeatContainer(plan, paths);
  }

  void measure(int runs, Scenario scenario) throws IOException {
    double failover = median(failovers(runs, scenario));
    LabNode host = container.host().orElseThrow();
    double bare = median(bareStarts(runs, host));
    say("");
    say("from the proof to init, median  %6.2f s", failover);
    say("bare lxc-start to init, median  %6.2f s", bare);
    say(
        "difference                      %6.2f s   target %.1f s: %s",
        failover - bare, OVERHEAD_MAX_S, failover - bare <= OVERHEAD_MAX_S ? "PASS" : "MISS");
    listings(host);
  }

  private List<Long> failovers(int runs, Scenario scenario) throws IOException {
    Failover failover = new Failover(plan, paths, new Progress(out));
    container.create(plan.nodes().getFirst());
    container.makeHighlyAvailable(plan.nodes().getFirst());
    boot = container.awaitBootAfter(boot);
    List<Long> times = new ArrayList<>();
    for (int run = 1; run <= runs; run++) {
      new FenceDevices(plan, paths).awaitVerified();
      Waiting.pause(CALM);
      LabNode victim = container.host().orElseThrow();
      long faultMs = failover.inject(scenario.fault, victim);
      boot = container.awaitBootAfter(boot);
      long provenMs = failover.provenMs(victim, container.host().orElseThrow(), faultMs);
      times.add(container.startedMs(boot) - provenMs);
      say(
          "%3d  proven off after %.2f s, init +%.2f s",
          run, (provenMs - faultMs) / 1e3, times.getLast() / 1e3);
      failover.rejoin(victim);
    }
    return times;
  }

  private List<Long> bareStarts(int runs, LabNode host) throws IOException {
    int vmid = HeartbeatContainer.VMID;
    bash(host, "ha-manager remove ct:%d; pct stop %d; pct mount %d".formatted(vmid, vmid, vmid));
    Waiting.pause(CALM);
    List<Long> times = new ArrayList<>();
    for (int run = 1; run <= runs; run++) {
      long beganMs = Long.parseLong(bash(host, BARE).strip());
      boot = container.awaitBootAfter(boot);
      times.add(container.startedMs(boot) - beganMs);
      bash(host, "lxc-stop -P /run/bare -n c --kill");
    }
    bash(host, "pct unmount " + vmid);
    return times;
  }

  private void listings(LabNode node) {
    String files =
        IntStream.range(0, LISTED)
            .mapToObj(i ->
                """
                printf 'hostname: c\\nmemory: 64\\nrootfs: shared:%1$d/vm-%1$d-disk-0.raw,size=1G\\n' >lxc/%1$d.conf
                printf 'name: v\\nmemory: 64\\nscsi0: shared:%2$d/vm-%2$d-disk-0.raw,size=1G\\n' >qemu-server/%2$d.conf
                """
                    .formatted(1000 + i, 2000 + i))
            .collect(Collectors.joining("", "cd /etc/pve/local\n", ""));
    bash(node, files);
    Waiting.pause(CALM);
    List<Long> containers = new ArrayList<>();
    List<Long> vms = new ArrayList<>();
    for (int i = 0; i < LISTINGS; i++) {
      containers.add(listingMs(node, "pct"));
      vms.add(listingMs(node, "qm"));
    }
    say(
        "pct list, %d stopped containers: %.3f s; qm list, as many VMs: %.3f s; ratio %.2f",
        LISTED, median(containers), median(vms), median(containers) / median(vms));
  }

  private long listingMs(LabNode node, String command) {
    String script = "t=$(date +%%s%%3N); %s list >/dev/null; echo $(($(date +%%s%%3N) - t))";
    return Long.parseLong(bash(node, script.formatted(command)).strip());
  }

  private String bash(LabNode node, String script) {
    return shell.command(node, "bash", "-ec", script).within(LIMIT).check();
  }

  /** In seconds. */
  private static double median(List<Long> milliseconds) {
    List<Long> sorted = milliseconds.stream().sorted().toList();
    return (sorted.get((sorted.size() - 1) / 2) + sorted.get(sorted.size() / 2)) / 2e3;
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }
}
