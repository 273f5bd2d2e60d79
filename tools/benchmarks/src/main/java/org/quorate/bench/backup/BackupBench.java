package org.quorate.bench.backup;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.quorate.bench.backup.MeasuredNode.Cost;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.datastore.BackupId;
import org.quorate.datastore.Datastore;
import org.quorate.datastore.format.ChunkIndex;
import org.quorate.lab.report.LabFailure;
import org.quorate.linux.process.Uninterruptible;

/** {@code ./bench backup}. */
public final class BackupBench {
  private static final int VM = 100;
  private static final int RESTORED = 101;
  private static final int LARGE = 102;
  private static final int LARGE_FACTOR = 10;
  private static final double INCREMENTAL_SHARE_MAX = 0.2;
  private static final double START_SECONDS_MAX = 3;
  private static final double GROWTH_MAX = 2;
  private static final double COLLECTION_MIB_MAX = 256;
  private static final Duration POLL = Duration.ofMillis(20);

  private final PrintStream out;
  private final MeasuredNode node;
  private final int mebibytes;
  private final int rounds;

  /** Cleared by the first missed target. */
  private boolean reached = true;

  /**
   * @param product the installation
   */
  public BackupBench(PrintStream out, Path product, int mebibytes, int rounds) {
    this.out = out;
    this.node = new MeasuredNode(product);
    this.mebibytes = mebibytes;
    this.rounds = rounds;
  }

  /** Returns whether all targets are reached. */
  public boolean run(int chunks) throws IOException, InterruptedException {
    say("%s", Machine.here().before(Machine.currentLoad()));
    try (node) {
      node.start();
      node.run("pvesm", "add", "dir", "disks", "--path", path("disks"), "--content", "images");
      Datastore store = addDatastore("ds");
      FilledGuest guest = FilledGuest.start(node, VM, mebibytes, mebibytes);
      Cost incremental = besidePeers(guest);
      liveRestore(guest, store.list().getLast());
      destroy(VM);
      largeDisk(incremental);
      manyChunks(chunks);
    }
    say("%s", Machine.after(Machine.load()));
    return reached;
  }

  private String path(String name) throws IOException {
    return node.directory(name).toString();
  }

  private Datastore addDatastore(String id) throws IOException {
    node.run(
        "pvesm",
        "add",
        "datastore",
        id,
        "--path",
        path(id),
        "--gc-schedule",
        "never",
        "--verify-schedule",
        "never");
    return Datastore.open(node.directory(id), Optional.empty());
  }

  private void destroy(int vmid) {
    node.run("qm", "stop", "" + vmid);
    node.run("qm", "destroy", "" + vmid);
  }

  /** Returns the median incremental backup. */
  private Cost besidePeers(FilledGuest guest) throws IOException, InterruptedException {
    say("%s%s", node.run("restic", "version"), node.run("borg", "--version").strip());
    node.run("restic", "--repo", path("restic"), "init");
    node.run("borg", "init", "--encryption", "none", path("borg"));
    say("%nFirst backup of %d MiB, three quarters full", mebibytes);
    compare(guest.backUp(), restic(guest), borg(guest, 0), 1);

    List<Cost> own = new ArrayList<>();
    List<Cost> restic = new ArrayList<>();
    List<Cost> borg = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      guest.change(mebibytes, round);
      own.add(guest.backUpChanges());
      restic.add(restic(guest));
      borg.add(borg(guest, round));
    }
    say("%nAfter 1 %% has changed in runs of 1 MiB; median of %d", rounds);
    compare(median(own), median(restic), median(borg), INCREMENTAL_SHARE_MAX);
    node.run("rm", "-r", "--", path("restic"), path("borg"));
    return median(own);
  }

  private Cost restic(FilledGuest guest) throws IOException {
    return node.measure(
        "restic", "--repo", path("restic"), "backup", "--quiet", guest.disk().toString());
  }

  /** With its options for disk images, and the datastore's chunk size and compression. */
  private Cost borg(FilledGuest guest, int round) throws IOException {
    return node.measure(
        "borg",
        "create",
        "--sparse",
        "--chunker-params",
        "fixed," + ChunkIndex.CHUNK_BYTES,
        "--compression",
        "zstd,1",
        path("borg") + "::" + round,
        guest.disk().toString());
  }

  private void compare(Cost own, Cost restic, Cost borg, double share) {
    row("Quorate", own);
    row("restic", restic);
    row("borg", borg);
    verdict(
        "time, relative to the faster of the two",
        own.seconds() / Math.min(restic.seconds(), borg.seconds()),
        share);
  }

  private void liveRestore(FilledGuest original, BackupId backup)
      throws IOException, InterruptedException {
    say("%nLive restore");
    FutureTask<String> restore =
        new FutureTask<>(() ->
            node.run(
                "qmrestore",
                "ds:backup/" + backup,
                "" + RESTORED,
                "--storage",
                "disks",
                "--live-restore",
                "1"));
    long began = System.nanoTime();
    Thread.ofVirtual().start(restore);
    while (!restore.isDone() && !executes(RESTORED)) {
      Thread.sleep(POLL);
    }
    double seconds = (System.nanoTime() - began) / 1e9;
    String log = Uninterruptible.resultOf(restore);
    say("  complete after %.2f s", (System.nanoTime() - began) / 1e9);
    if (!executes(RESTORED)) {
      throw new LabFailure("The restored VM does not run:\n" + log);
    }
    node.run("qm", "stop", "" + RESTORED);
    String volume =
        node.run("qm", "config", "" + RESTORED).replaceFirst("(?s).*\nvirtio0: ([^,]+).*", "$1");
    node.run(
        "qemu-img",
        "compare",
        "-U",
        original.disk().toString(),
        node.run("pvesm", "path", volume).strip());
    verdict("seconds until the guest runs", seconds, START_SECONDS_MAX);
    destroy(RESTORED);
  }

  private boolean executes(int vmid) throws InterruptedException {
    try {
      return node.qemu(vmid).execute("query-status", Map.of()).path("running").asBoolean(false);
    } catch (IOException notYet) {
      return false;
    }
  }

  private void largeDisk(Cost small) throws IOException, InterruptedException {
    int size = LARGE_FACTOR * mebibytes;
    say("%nThe same changes on %d MiB; median of %d", size, rounds);
    say("  To save space, the additional chunks are distinct, but mostly zeros.");
    FilledGuest guest = FilledGuest.start(node, LARGE, size, mebibytes);
    row("first", guest.backUp());
    List<Cost> costs = new ArrayList<>();
    for (int round = 1; round <= rounds; round++) {
      guest.change(mebibytes, round);
      costs.add(guest.backUpChanges());
    }
    Cost large = median(costs);
    row("changes", large);
    say(
        "  peak resident memory of quorate-api: %.0f MiB; %.0f MiB for the small disk",
        large.peakMib(), small.peakMib());
    verdict("time, relative to the small disk", large.seconds() / small.seconds(), GROWTH_MAX);
    verdict("memory, relative to the small disk", large.peakMib() / small.peakMib(), GROWTH_MAX);
    destroy(LARGE);
  }

  private void manyChunks(int chunks) throws IOException, InterruptedException {
    say("%nListing and collecting %d chunks, in a new quorate-api", chunks);
    ManyChunks.fill(addDatastore("many"), chunks);
    node.restartApi();
    Cost list = node.measure("pvesm", "list", "many");
    Cost collect = node.measure("pvesm", "gc", "many");
    row("list", list);
    row("collect", collect);
    out.print(collect.output().indent(4));
    double peak = Math.max(list.peakMib(), collect.peakMib());
    say(
        "  resident memory of quorate-api: %.0f MiB before, %.0f MiB at the peak",
        list.beforeMib(), peak);
    verdict("additional MiB", peak - list.beforeMib(), COLLECTION_MIB_MAX);
  }

  private static Cost median(List<Cost> costs) {
    return costs.stream()
        .sorted(Comparator.comparingDouble(Cost::seconds))
        .toList()
        .get(costs.size() / 2);
  }

  private void row(String name, Cost cost) {
    say(
        "  %-8s %7.2f s %7.2f s of CPU time (quorate-api: %.2f s)",
        name, cost.seconds(), cost.cpuSeconds(), cost.apiSeconds());
  }

  private void verdict(String name, double value, double most) {
    reached &= value <= most;
    say("  %s: %.2f, target at most %.2f: %s", name, value, most, value <= most ? "PASS" : "MISS");
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }
}
