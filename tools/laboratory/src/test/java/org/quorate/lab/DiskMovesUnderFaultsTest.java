package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Seeds;
import org.quorate.testing.Suite;

/**
 * Injects each fault into each phase of a disk move, while the guest writes to that disk.
 * Afterwards one instance of the guest runs, its disk has every block, and nothing else is
 * allocated.
 */
@Tag(Suite.DISK_MOVES)
@SuppressWarnings("SystemOut") // the outcome of each fault belongs in the test's output
class DiskMovesUnderFaultsTest {
  /** A target remembers a migration for 105 s. */
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension
  static final TestLab LAB = new TestLab("moves-state", 3, LIMIT).freshAfterFailure();

  /** For each phase in the soak; otherwise each of its faults occurs once. */
  private static final int SOAK_ROUNDS = 20;

  /** Selects rounds while debugging: {@code mvn -Dlab.only="COPYING .*_POWER"}. */
  private static final String ONLY = System.getProperty("lab.only", ".*");

  private static final List<LabNode> PAIR = LAB.plan.nodes().subList(0, 2);
  private static final LabNode THIRD = LAB.node("node3");
  private static final List<String> STORAGES = List.of("own", "other");
  private static final HeartbeatGuest GUEST = LAB.guest();
  private static final LabFaults FAULTS = new LabFaults(LAB);

  /** Longer than Corosync takes to report the loss of quorum. */
  private static final Duration CUT = Duration.ofSeconds(4);

  /** Of the ring's 8192, which the guest overwrites while they are read. */
  private static final int RECORDS = 8000;

  /** The target's faults come last: a move between storages has no target node. */
  enum Fault {
    STOPPED,
    SOURCE_DAEMON,
    SOURCE_NETWORK,
    SOURCE_POWER,
    TARGET_DAEMON,
    TARGET_NETWORK,
    TARGET_POWER
  }

  private static String type(LabNode node, String line) {
    return LAB.run(node, "sh", "-c", line);
  }

  @BeforeEach
  void aGuestOnADiskThatOnlyItsNodeHas() {
    if (GUEST.host().isPresent()) {
      return;
    }
    LabNode first = PAIR.getFirst();
    STORAGES.forEach(
        id -> type(first, "pvesm add dir " + id + " --path /var/" + id + " --content images"));
    GUEST.create(first, "own");
    type(
        first,
        "qm disk unlink 100 --idlist virtio0 --force 1 && qm set 100 --virtio0 own:0.008 && qm start 100");
  }

  @ParameterizedTest
  @EnumSource
  void theGuestKeepsEveryBlock(TaskPhase phase) {
    Random delays = new Random(Seeds.ofRun() + phase.ordinal());
    int faults = phase.betweenNodes ? Fault.values().length : Fault.TARGET_DAEMON.ordinal();
    for (int round = 0; round < Seeds.repetitions(faults, SOAK_ROUNDS); round++) {
      Fault fault = Fault.values()[round % faults];
      int delayMs = delays.nextInt(phase.usualMs);
      String name = phase + " " + fault;
      if (!name.matches(ONLY)) {
        continue;
      }
      try {
        HeldTask.aim(phase, delayMs, ms -> moveWith(fault, phase, ms));
      } catch (Exception | AssertionError failure) {
        throw new AssertionError(
            "round %d, %s, failed; %s".formatted(round, name, Seeds.replay(getClass())), failure);
      }
    }
  }

  /** Moves the disk with the fault and checks it; false when the phase was missed. */
  private static boolean moveWith(Fault fault, TaskPhase phase, int delayMs) throws Exception {
    long began = System.nanoTime();
    LabNode from = owner();
    LabNode to = PAIR.get(1 - PAIR.indexOf(from));
    Path old = disk();
    DiskRecord before = nextRecord();
    String line =
        phase.betweenNodes
            ? "qm migrate 100 " + to.name() + " --online --with-local-disks"
            : "qm move-disk 100 virtio0 "
                + (config().contains("virtio0: own:") ? "other" : "own")
                + " --delete 1 --bwlimit 4000";
    Optional<HeldTask> task = HeldTask.start(LAB, from, line, phase, delayMs);
    if (task.isEmpty()) {
      assertThat(settle()).as("the guest stopped without a fault").isFalse();
      return false;
    }
    inject(fault, task.get(), from, to);
    System.out.printf("%s +%d ms %s: %s%n", phase, delayMs, fault, task.get().lastLine());
    boolean restarted = settle();

    boolean moved = !disk().equals(old);
    if (restarted) {
      assertThat(fault == Fault.SOURCE_POWER || (fault == Fault.TARGET_POWER && moved))
          .as("its memory went with a node")
          .isTrue();
    }
    DiskRecord after = nextRecord();
    assertThat(after.boot().equals(before.boot())).isEqualTo(!restarted);
    assertThat(after.violations()).as("blocks that were not as the guest wrote them").isZero();
    byte[] image = Files.readAllBytes(disk());
    assertThat(DiskRecord.inRing(image, before.counter())).contains(before);
    assertThat(
            LongStream.rangeClosed(Math.max(1, after.counter() - RECORDS), after.counter())
                .filter(number -> DiskRecord.inRing(image, number).isEmpty()))
        .as("lost records")
        .isEmpty();
    System.out.printf(
        "  %s%s, intact after %d s%n",
        moved ? "moved" : "stayed",
        restarted ? " and restarted" : "",
        (System.nanoTime() - began) / 1_000_000_000);
    return true;
  }

  private static void inject(Fault fault, HeldTask task, LabNode source, LabNode target) {
    switch (fault) {
      case STOPPED -> task.resumeWithStopRequest();
      case SOURCE_DAEMON -> FAULTS.kill(source, "quorate-api");
      case TARGET_DAEMON -> {
        FAULTS.kill(target, "quorate-api");
        task.resume();
      }
      case SOURCE_NETWORK -> FAULTS.cutOff(source, CUT, task::resume, () -> {});
      case TARGET_NETWORK -> FAULTS.cutOff(target, CUT, task::resume, () -> {});
      case SOURCE_POWER -> {
        FAULTS.cutPower(source);
        FAULTS.rejoin(source);
      }
      case TARGET_POWER -> {
        FAULTS.cutPower(target);
        task.resume();
        FAULTS.rejoin(target);
      }
    }
  }

  /** Waits until the nodes have cleaned up; returns whether the guest had to be started. */
  private static boolean settle() {
    for (LabNode node : PAIR) {
      until(
          "the end of the move on " + node.name(),
          () ->
              LAB.shell
                  .command(
                      node,
                      "sh",
                      "-c",
                      "! ls /run/qemu-server | grep -E 'incoming|outgoing' && touch /etc/pve/storage.cfg && qm list")
                  .run()
                  .ok());
    }
    until("an unlocked configuration", () -> !config().contains("lock:"));
    until(
        "no volume that the configuration does not name",
        () -> volumes().equals(named("(?:virtio|unused)0")));
    if (config()
        .contains(
            "unused0:")) { // a move that was interrupted at its switchover keeps the old volume
      type(owner(), "qm disk unlink 100 --idlist unused0 --force 1");
    }
    boolean stopped = GUEST.host().isEmpty();
    if (stopped) {
      type(owner(), "qm start 100");
    }
    assertThat(
            PAIR.stream()
                .filter(node ->
                    LAB.shell.command(node, "test", "-e", "/run/qemu-server/100.pid").run().ok()))
        .containsExactly(owner());
    return stopped;
  }

  private static void until(String what, Callable<Boolean> seen) {
    await(what)
        .atMost(LIMIT)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(300))
        .ignoreExceptions()
        .until(seen);
  }

  private static String config() {
    return type(THIRD, "cat /etc/pve/nodes/*/qemu-server/100.conf");
  }

  private static LabNode owner() {
    return LAB.node(type(THIRD, "ls /etc/pve/nodes/*/qemu-server/100.conf").split("/")[4]);
  }

  private static Set<Path> named(String options) {
    Path root = LAB.paths.disk(owner()).resolve("var");
    return Pattern.compile(options + ": (\\w+):([^,\\n]+)")
        .matcher(config())
        .results()
        .map(volume -> root.resolve(volume.group(1), "images", volume.group(2)))
        .collect(Collectors.toSet());
  }

  private static Path disk() {
    return named("virtio0").iterator().next();
  }

  private static Set<Path> volumes() {
    return PAIR.stream()
        .flatMap(node -> STORAGES.stream().flatMap(id -> files(node, "var/" + id)))
        .collect(Collectors.toSet());
  }

  private static Stream<Path> files(LabNode node, String below) {
    try (Stream<Path> all = Files.walk(LAB.paths.disk(node).resolve(below))) {
      return all
          .filter(Files::isRegularFile)
          .filter(file -> !file.endsWith(".quorate-identity"))
          .toList()
          .stream();
    } catch (IOException | UncheckedIOException changing) {
      return Stream.of();
    }
  }

  /** What the guest writes next to the volume that its configuration names. */
  private static DiskRecord nextRecord() throws IOException {
    Path disk = disk();
    Optional<DiskRecord> last = DiskRecord.read(disk);
    return await("the guest's next record")
        .atMost(LIMIT)
        .until(() -> DiskRecord.read(disk), now -> now.isPresent() && !now.equals(last))
        .orElseThrow();
  }
}
