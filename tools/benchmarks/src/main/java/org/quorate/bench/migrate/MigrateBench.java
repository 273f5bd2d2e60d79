package org.quorate.bench.migrate;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.bench.clusterfs.Machine;
import org.quorate.lab.cluster.NodeShell;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;
import org.quorate.lab.report.Progress;
import org.quorate.lab.setup.BringUp;
import org.quorate.lab.setup.Removal;

/** Migrates guests back and forth between the two nodes of a dedicated lab. */
public final class MigrateBench {
  private static final Duration BOOT_LIMIT = Duration.ofMinutes(2);

  /** A migrated guest sends again within this time. */
  private static final Duration AFTERWARDS = Duration.ofMillis(500);

  /** Long enough for a guest to dirty its whole working set. */
  private static final Duration WARM = Duration.ofSeconds(2);

  private static final Duration HEARD_LIMIT = Duration.ofSeconds(10);

  private static final int HUGE = 4096;
  private static final int HUGE_USED = 3072;
  private static final int LARGE = 1024;
  private static final int SMALL = 128;
  private static final int BUSY = 50;
  private static final List<Guest> GUESTS =
      List.of(
          new Guest(SMALL, 0),
          new Guest(SMALL, BUSY),
          new Guest(LARGE, 0),
          new Guest(LARGE, BUSY),
          new Guest(HUGE, BUSY, HUGE_USED));

  private static final Pattern VOTES = Pattern.compile("Total votes: *2");
  private static final Duration VOTES_LIMIT = Duration.ofSeconds(30);

  private final LabPaths paths;
  private final int rounds;
  private final List<Guest> guests;
  private final Selection selection;
  private final PrintStream out;

  /**
   * What a run measures and prints.
   *
   * @param guests how many of the guests, from the smallest
   * @param skipped how many of those are left out, from the smallest
   * @param targetsOnly whether only the methods that the targets compare are measured
   * @param each whether each migration is printed
   * @param connections the numbers of TLS connections with which libvirt is measured
   */
  public record Selection(
      int guests, int skipped, boolean targetsOnly, boolean each, List<Integer> connections) {}

  /**
   * @param home the repository's root
   * @param rounds how often each guest is migrated
   * @param selection what is measured
   */
  public MigrateBench(Path home, int rounds, Selection selection, PrintStream out) {
    paths = new LabPaths(home, home.resolve("tools/benchmarks/target/migrate"));
    this.rounds = rounds;
    int last = Math.clamp(selection.guests(), 1, GUESTS.size());
    this.guests = GUESTS.subList(Math.clamp(selection.skipped(), 0, last - 1), last);
    this.selection = selection;
    this.out = out;
  }

  private void say(String format, Object... values) {
    out.printf(Locale.ROOT, format + "%n", values);
  }

  /** Measures and reports. */
  public void run() throws IOException, InterruptedException {
    say("%s", Machine.here().before(Machine.currentLoad()));
    try {
      List<LabNode> nodes = new BringUp(paths, new Progress(out)).up(Optional.of(2), true).nodes();
      try (Silence silence = new Silence()) {
        measure(nodes, silence);
      }
    } finally {
      var unused = new Removal(paths).down();
    }
    say("");
    say("%s", Machine.after(Machine.load()));
  }

  private void measure(List<LabNode> nodes, Silence silence)
      throws IOException, InterruptedException {
    NodeShell shell = new NodeShell(paths);
    // When Corosync counts the second vote, it has no quorum for a moment.
    new Waiting("both nodes' votes", "pvecm status", VOTES_LIMIT)
        .until(() ->
            VOTES.matcher(shell.command(nodes.getFirst(), "pvecm", "status").run().out()).find());
    if (!selection.targetsOnly()) {
      say("");
      say(
          "qm list with %d VMs: %.0f ms",
          GuestList.GUESTS, GuestList.measure(shell, nodes.getFirst()));
    }
    Quorate quorate = new Quorate(shell, true);
    BareQemu bare = new BareQemu(paths, nodes, quorate, false);
    BareQemu encrypted = new BareQemu(paths, nodes, quorate, true);
    List<Mover> movers =
        new ArrayList<>(
            selection.targetsOnly()
                ? List.of(quorate, encrypted)
                : List.of(quorate, new Quorate(shell, false), encrypted, bare));
    List<Mover> peers = new ArrayList<>();
    if (Libvirt.isInstalled()) {
      Libvirt libvirt = Libvirt.on(paths, nodes, quorate);
      selection.connections().forEach(count -> peers.add(libvirt.encrypted(Math.max(1, count))));
      movers.addAll(peers);
      if (!selection.targetsOnly()) {
        movers.add(libvirt);
      }
    } else {
      say("skipping libvirt: install libvirt-daemon and libvirt-clients");
    }
    say("");
    say("medians of %d migrations, each with its difference from bare QMP", rounds);
    say("  %-16s %10s  %10s  %-6s %10s  %9s", "", "total", "more", "times", "silence", "more");
    for (Guest guest : guests) {
      say("%s", guest);
      Map<Mover, Figures> figures = new LinkedHashMap<>();
      for (Mover mover : movers) {
        try {
          figures.put(mover, moved(mover, guest, nodes, silence));
        } catch (LabFailure | IOException failed) {
          say("  %-16s failed: %s", mover.name(), String.valueOf(failed.getMessage()));
          mover.giveUp(nodes);
        }
      }
      Optional<Figures> limit = Optional.ofNullable(figures.get(bare));
      figures.values().forEach(each -> say("%s", each.row(limit)));
      Figures own = figures.get(quorate);
      if (own != null) {
        own.againstFastest(peers.stream().filter(figures::containsKey).map(figures::get).toList())
            .forEach(out::println);
        Optional.ofNullable(figures.get(encrypted))
            .ifPresent(tls -> say("%s", own.totalAgainst(tls)));
      }
    }
  }

  private Figures moved(Mover mover, Guest guest, List<LabNode> nodes, Silence silence)
      throws IOException, InterruptedException {
    silence.forget();
    mover.start(guest, nodes.getFirst());
    new Waiting("the guest of " + mover.name(), paths.state().toString(), BOOT_LIMIT)
        .until(silence::speaks);
    Thread.sleep(WARM);
    double[] totals = new double[rounds];
    double[] silences = new double[rounds];
    for (int round = 0; round < rounds; round++) {
      LabNode from = nodes.get(round % 2);
      LabNode to = nodes.get(1 - round % 2);
      mover.prepare(from);
      silence.begin();
      long began = System.nanoTime();
      mover.move(from, to);
      totals[round] = (System.nanoTime() - began) / 1e6;
      Thread.sleep(AFTERWARDS);
      if (!goesOn(silence)) {
        // Its silence would be endless, which is no figure to compare with.
        say("  %-16s lost the guest in migration %d", mover.name(), round + 1);
        if (round == 0 || mover instanceof Quorate) {
          throw new LabFailure("The guest sends nothing after its migration.");
        }
        mover.end(to);
        return Figures.of(
            mover.name(), Arrays.copyOf(totals, round), Arrays.copyOf(silences, round));
      }
      silences[round] = silence.longestMs(System.nanoTime());
      if (selection.each()) {
        say("    %s: total %.0f ms, silence %.0f ms", mover.name(), totals[round], silences[round]);
      }
    }
    mover.end(nodes.get(rounds % 2));
    return Figures.of(mover.name(), totals, silences);
  }

  private static boolean goesOn(Silence silence) throws InterruptedException {
    long now = System.nanoTime();
    while (!silence.heardSince(now)) {
      if (System.nanoTime() - now > HEARD_LIMIT.toNanos()) {
        return false;
      }
      Thread.sleep(1);
    }
    return true;
  }
}
