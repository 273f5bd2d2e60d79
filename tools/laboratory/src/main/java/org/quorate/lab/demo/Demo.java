package org.quorate.lab.demo;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.cluster.Formation;
import org.quorate.lab.heartbeat.BootBeats;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.heartbeat.GuestConsole;
import org.quorate.lab.network.Cuts;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.report.Progress;
import org.quorate.lab.supervisor.SupervisorClient;

/** Demonstrates and times what happens to a guest when its node or the switch fails. */
public final class Demo {
  private static final Pattern VIOLATIONS = Pattern.compile("violations=(\\d+)");

  private static final Duration CALM = Duration.ofSeconds(3);
  private static final Duration CONSOLE_LIMIT = Duration.ofSeconds(10);

  private final LabPlan plan;
  private final LabPaths paths;
  private final Progress progress;
  private final SupervisorClient supervisor;
  private final HeartbeatGuest guest;
  private final Failover failover;

  /** The demonstration on the lab of {@code plan}, which is up. */
  public Demo(LabPlan plan, LabPaths paths, Progress progress) {
    this.plan = plan;
    this.paths = paths;
    this.progress = progress;
    this.supervisor = new SupervisorClient(paths);
    this.guest = new HeartbeatGuest(plan, paths);
    this.failover = new Failover(plan, paths, progress);
  }

  /** Runs it; a {@link LabFailure} when a step fails or the guest reports a foreign write. */
  public void run(HostFault fault) throws IOException {
    LabNode victim = plan.nodes().getFirst();
    String boot = startGuest(victim);
    LabNode host = failAndWatch(fault, victim, boot);
    progress.step(victim.name() + " is powered on and rejoins", () -> failover.rejoin(victim));
    report(host);
  }

  /** Restarts the switch instead; also a {@link LabFailure} if the guest loses its memory. */
  public void restartSwitch() throws IOException {
    LabNode host = plan.nodes().getFirst();
    String boot = startGuest(host);
    new SwitchRestart(plan, paths, progress).run(guest, host, boot);
    report(host);
  }

  /** Returns the new guest's boot ID. */
  private String startGuest(LabNode victim) {
    if (plan.size() < LabPlan.NODES_DEFAULT) {
      throw new LabFailure(
          "The demo needs 3 nodes, so that two survive and keep quorum: './lab up --nodes 3"
              + " --fresh'.");
    }
    new Cuts(paths.cutsFile()).heal(Optional.empty());
    new Formation(plan, paths, progress).waitForDaemons();
    new FenceDevices(plan, paths).awaitVerified();
    progress.step("cleaning up after an earlier demo", guest::remove);
    progress.step(
        "guest " + HeartbeatGuest.VMID + " on " + victim.name() + " (qm create)",
        () -> guest.create(victim));
    progress.step(
        "highly available (ha-manager add " + HeartbeatGuest.SERVICE + ")",
        () -> guest.makeHighlyAvailable(victim));
    String boot =
        progress.step("guest boots and writes its heartbeat", () -> guest.firstBeat(victim));
    Waiting.pause(CALM);
    return boot;
  }

  private LabNode failAndWatch(HostFault fault, LabNode victim, String boot) throws IOException {
    progress.say("");
    progress.say("  " + fault.describe(victim.name()) + " Seconds since then:");
    Recovery recovery = failover.of(fault, victim, guest, boot);
    recovery.timeline().forEach(progress::say);
    silence(boot);
    progress.say(
        String.format(
            Locale.ROOT,
            "  the guest was started after %.2f s, and wrote to its disk after %.2f s",
            recovery.startedMs() / 1000.0,
            recovery.aliveMs() / 1000.0));
    progress.say("");
    return recovery.host();
  }

  /** The guest's downtime: from its last datagram to the new instance's first. */
  private void silence(String oldBoot) {
    List<BootBeats> boots = supervisor.heartbeats().beats();
    BootBeats before = null;
    BootBeats after = null;
    for (BootBeats beats : boots) {
      if (beats.guest().equals(HeartbeatGuest.NAME)) {
        before = beats.boot().equals(oldBoot) ? beats : before;
        after = beats.boot().equals(oldBoot) ? after : beats;
      }
    }
    if (before != null && after != null && after.firstMs() > before.lastMs()) {
      progress.say(
          String.format(
              Locale.ROOT,
              "  the guest was unreachable on the network for %.2f s",
              (after.firstMs() - before.lastMs()) / 1000.0));
    }
  }

  private void report(LabNode host) throws IOException {
    ProcessId first = ProcessId.read(paths.pid1(host)).orElseThrow();
    String status;
    try (GuestConsole console =
        GuestConsole.open(GuestConsole.socket(first.pid(), HeartbeatGuest.VMID))) {
      status = console.ask("status", "STATUS", CONSOLE_LIMIT);
    }
    progress.say("The guest's own report, on " + host.name() + ": " + status);
    Matcher violations = VIOLATIONS.matcher(status);
    long onDisk = DiskRecord.read(guest.disk()).map(DiskRecord::violations).orElse(0L);
    if (!violations.find() || !violations.group(1).equals("0") || onDisk != 0) {
      throw new LabFailure(
          "The guest detected writes by another instance to its disk; leave the lab running"
              + " and see './lab logs'.");
    }
    progress.say("Foreign writes to its disk: 0.");
  }
}
