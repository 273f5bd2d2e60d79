package org.quorate.lab.demo;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.lab.cluster.Members;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPaths;
import org.quorate.lab.process.ProcessId;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.report.LabFailure;

/**
 * Observes the surviving nodes from outside after a node failure, and records when each event first
 * occurs. It polls every 20 ms, so a mark may be that much late.
 */
final class Watch {
  private static final Duration PERIOD = Duration.ofMillis(20);

  private static final String LOST = "membership lost";
  private static final String LOST_IN_LEDGER = "evidence: membership-lost";
  private static final String PROVEN = "proven off";
  private static final String STARTED = "started";
  private static final String ALIVE = "alive";

  private final LabPaths paths;
  private final LabNode lost;
  private final List<LabNode> survivors;
  private final int vmid;
  private final Path disk;
  private final long cutMs;
  private final String oldBoot;
  private final Map<String, Mark> marks = new LinkedHashMap<>();
  private @Nullable LabNode host;
  private @Nullable Mark alive;

  /**
   * Watches the loss of {@code lost} at {@code cutMs}.
   *
   * @param disk the disk image of guest {@code vmid}
   * @param oldBoot the boot id of the instance that died
   */
  Watch(
      LabPaths paths,
      LabNode lost,
      List<LabNode> survivors,
      int vmid,
      Path disk,
      long cutMs,
      String oldBoot) {
    this.paths = paths;
    this.lost = lost;
    this.survivors = survivors;
    this.vmid = vmid;
    this.disk = disk;
    this.cutMs = cutMs;
    this.oldBoot = oldBoot;
  }

  /** Polls until the new instance has written to its disk. */
  Recovery untilAlive(Duration limit) throws IOException {
    long deadline = System.nanoTime() + limit.toNanos();
    while (alive == null) {
      survivors.forEach(this::look);
      lookAtDisk();
      if (System.nanoTime() > deadline) {
        survivors.forEach(this::lookAtLedger);
        throw new LabFailure(
            ("Timed out after %d s waiting for guest %d to fail over; observed events:%n%s%nSee"
                    + " './lab logs %s quorate-ha'.")
                .formatted(limit.toSeconds(), vmid, text(), survivors.getFirst().name()));
      }
      Waiting.pause(PERIOD);
    }
    survivors.forEach(this::look);
    survivors.forEach(this::lookAtLedger);
    return new Recovery(
        Objects.requireNonNull(host, "a running guest must have a node"),
        lostMs(),
        since(PROVEN),
        since(STARTED),
        since(ALIVE),
        timeline().stream().map(mark -> mark.line(cutMs)).toList());
  }

  /**
   * A read of the members can wait for the file system; the HA daemons' own note is earlier then.
   */
  private long lostMs() {
    return marks.values().stream()
        .filter(mark -> mark.what().startsWith(LOST_IN_LEDGER))
        .mapToLong(mark -> mark.atMs() - cutMs)
        .reduce(since(LOST), Math::min);
  }

  private long since(String key) {
    Mark mark = marks.get(key);
    if (mark == null) {
      throw new LabFailure(
          "The guest is running again, but these events were not observed: %s%n%s"
              .formatted(key, text()));
    }
    return mark.atMs() - cutMs;
  }

  private Optional<Path> root(LabNode survivor) {
    return ProcessId.read(paths.pid1(survivor))
        .map(first -> Path.of("/proc/" + first.pid() + "/root"));
  }

  private void look(LabNode survivor) {
    Optional<Path> root = root(survivor);
    if (root.isEmpty()) {
      return;
    }
    if (!marks.containsKey(LOST)) {
      Members members = Members.parse(read(root.get().resolve("etc/pve/.members")));
      if (members.quorate() && !members.online().contains(lost.name())) {
        note(LOST, "membership lost: " + survivor.name() + " no longer sees " + lost.name());
      }
    }
    lookForGuest(survivor, root.get());
  }

  /** Its entries carry their times, so it is not polled: that would slow the failover down. */
  private void lookAtLedger(LabNode survivor) {
    String ledger = "etc/pve/ha/ledger/" + lost.name() + ".json";
    String text = root(survivor).map(root -> read(root.resolve(ledger))).orElse("");
    LedgerText.marks(text, cutMs).forEach(mark -> marks.putIfAbsent(mark.what(), mark));
    LedgerText.proof(text, cutMs).ifPresent(mark -> marks.putIfAbsent(PROVEN, mark));
  }

  private void lookForGuest(LabNode survivor, Path root) {
    if (host == null && Files.exists(root.resolve("run/qemu-server/" + vmid + ".pid"))) {
      host = survivor;
      var unused = note(STARTED, "guest " + vmid + " started on " + survivor.name());
    }
  }

  private void lookAtDisk() throws IOException {
    Optional<DiskRecord> newest = DiskRecord.read(disk);
    if (newest.isPresent() && !newest.get().boot().equals(oldBoot)) {
      alive = note(ALIVE, "first heartbeat on its disk by the new instance " + newest.get().boot());
    }
  }

  private Mark note(String key, String what) {
    return marks.computeIfAbsent(key, any -> new Mark(System.currentTimeMillis(), what));
  }

  private List<Mark> timeline() {
    return marks.values().stream().sorted(Comparator.comparingLong(Mark::atMs)).toList();
  }

  private String text() {
    return String.join(
        System.lineSeparator(), timeline().stream().map(mark -> mark.line(cutMs)).toList());
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException notThere) {
      return "";
    }
  }
}
