package org.quorate.bench.migrate;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.heartbeat.GuestImages;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;

/**
 * Measures the downtime of a guest that migrates with a replicated or a local disk. The peer is the
 * same guest on shared storage.
 */
public final class ReplicatedBench {
  private static final double TARGET_MS = 200;
  private static final int MEBIBYTES = 128;

  /** The guests' disk writes in MB/s. The idle one still writes its heartbeat record. */
  private static final List<Integer> DISK_RATES = List.of(0, 10);

  private static final Duration LIMIT = Duration.ofMinutes(2);

  /** Includes the cleanup after a migration, which must not pause the guest either. */
  private static final Duration AFTERWARDS = Duration.ofMillis(500);

  private static final Pattern VOTES = Pattern.compile("Total votes: *2");
  private static final Pattern SYNCED = Pattern.compile("last_sync\\W+[1-9]");

  private final LabPaths paths;
  private final NodeShell shell;
  private final int rounds;
  private final PrintStream out;

  /** Each guest has an ID of its own, so that none waits for the cleanup of the last. */
  private int nextVmid = 100;

  /**
   * @param home the repository's root
   * @param rounds how often each guest is migrated
   */
  public ReplicatedBench(Path home, int rounds, PrintStream out) {
    paths = new LabPaths(home, home.resolve("tools/benchmarks/target/migrate"));
    shell = new NodeShell(paths);
    this.rounds = rounds;
    this.out = out;
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }

  private String run(LabNode node, String... argv) {
    return shell.command(node, argv).within(LIMIT).check();
  }

  private void await(String what, Pattern expected, LabNode node, String... argv) {
    new Waiting(what, String.join(" ", argv), LIMIT)
        .until(() -> expected.matcher(shell.command(node, argv).run().out()).find());
  }

  /** Measures and reports. */
  public void run() throws IOException, InterruptedException {
    say("%s", Machine.here().before(Machine.currentLoad()));
    try {
      List<LabNode> nodes = new BringUp(paths, new Progress(out)).up(Optional.of(2), true).nodes();
      LabNode first = nodes.getFirst();
      await("both nodes' votes", VOTES, first, "pvecm", "status");
      run(first, "pvesm", "add", "dir", "own", "--path", "/var/lib/own", "--content", "images");
      try (Silence silence = new Silence()) {
        measure(nodes, silence);
      }
    } finally {
      var unused = new Removal(paths).down();
    }
    say("");
    say("%s", Machine.after(Machine.load()));
  }

  private void measure(List<LabNode> nodes, Silence silence) throws InterruptedException {
    say("");
    say("medians of %d migrations of a guest of %d MiB with one disk", rounds, MEBIBYTES);
    say(
        "  %-18s %10s %10s %10s  %-9s  %s",
        "", "total", "silence", "longest", "of shared", "target");
    for (int rate : DISK_RATES) {
      say("%s", rate == 0 ? "idle" : "writes " + rate + " MB/s to its disk");
      double sharedMs = 0;
      for (DiskLayout layout : DiskLayout.values()) {
        double[] totals = new double[rounds];
        double[] silences = new double[rounds];
        migrate(layout, rate, nodes, silence, totals, silences);
        double silenceMs = Figures.median(silences);
        sharedMs = layout == DiskLayout.SHARED ? silenceMs : sharedMs;
        say(
            "  %-18s %7.0f ms %7.0f ms %7.0f ms  x%-8.1f  %s",
            layout.label(),
            Figures.median(totals),
            silenceMs,
            Arrays.stream(silences).max().orElseThrow(),
            silenceMs / sharedMs,
            layout == DiskLayout.SHARED ? "" : verdict(silenceMs));
      }
    }
  }

  private static String verdict(double silenceMs) {
    return String.format(
        Locale.ROOT, "%.0f ms: %s", TARGET_MS, silenceMs <= TARGET_MS ? "reached" : "missed");
  }

  private void migrate(
      DiskLayout layout,
      int rate,
      List<LabNode> nodes,
      Silence silence,
      double[] totalsMs,
      double[] silencesMs)
      throws InterruptedException {
    String vmid = Integer.toString(nextVmid++);
    silence.forget();
    start(vmid, layout, rate, nodes.getFirst());
    new Waiting("the guest", paths.state().toString(), LIMIT).until(silence::speaks);
    if (layout.isReplicated()) {
      replicate(vmid, nodes.getFirst(), nodes.getLast());
    }
    for (int round = 0; round < rounds; round++) {
      List<String> command =
          new ArrayList<>(
              List.of("qm", "migrate", vmid, nodes.get(1 - round % 2).name(), "--online"));
      if (layout == DiskLayout.LOCAL) {
        command.add("--with-local-disks");
      }
      silence.begin();
      long began = System.nanoTime();
      run(nodes.get(round % 2), command.toArray(String[]::new));
      totalsMs[round] = (System.nanoTime() - began) / 1e6;
      Thread.sleep(AFTERWARDS);
      silencesMs[round] = silence.longestMs(System.nanoTime());
    }
    run(nodes.get(rounds % 2), "qm", "stop", vmid);
    run(nodes.get(rounds % 2), "qm", "destroy", vmid, "--purge");
  }

  private void start(String vmid, DiskLayout layout, int rate, LabNode on) {
    String boot =
        "-kernel %s -initrd %s -append '%s hb.disk=%d'"
            .formatted(
                GuestImages.KERNEL,
                GuestImages.INITRAMFS,
                new Guest(MEBIBYTES, 0).kernelLine(),
                rate);
    List<String> command = new ArrayList<>(List.of("qm", "create", vmid, "--args", boot));
    command.addAll(List.of("--memory", Integer.toString(MEBIBYTES), "--cpu", "qemu64"));
    command.addAll(List.of("--net0", "virtio,bridge=vmbr0", "--virtio0", layout.drive()));
    command.addAll(List.of("--vga", "none", "--serial0", "socket"));
    run(on, command.toArray(String[]::new));
    run(on, "qm", "start", vmid);
  }

  private void replicate(String vmid, LabNode from, LabNode to) {
    String job = vmid + "-0";
    run(from, "pvesr", "create-local-job", job, to.name());
    run(from, "pvesr", "schedule-now", job);
    String status = "/nodes/" + from.name() + "/replication/" + job + "/status";
    await("the replica", SYNCED, from, "pvesh", "get", status);
  }
}
