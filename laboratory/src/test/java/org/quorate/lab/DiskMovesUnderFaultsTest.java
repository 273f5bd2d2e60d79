package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.demo.PowerCut;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.network.Cut;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.supervisor.Request;
import org.quorate.lab.supervisor.SupervisorClient;
import org.quorate.testing.Suite;

/**
 * Each phase of a disk's move meets each fault, 20 times in all, while the guest writes to that
 * disk. Afterwards the guest runs once, its disk has every block, and nothing else is allocated. It
 * takes half an hour: './check --long' asks for it by its name, which no ordinary run picks up.
 */
@Tag(Suite.DISK_MOVES)
@SuppressWarnings("SystemOut") // what came of each fault belongs into the test's output
class DiskMovesUnderFaultsTest {
  /** A target remembers a move for 105 s. */
  private static final Duration LIMIT = Duration.ofMinutes(3);

  @RegisterExtension static final TestLab LAB = new TestLab("moves-state", 3, LIMIT);

  private static final int ROUNDS = Integer.getInteger("lab.rounds", 20);
  private static final long SEED = Long.getLong("lab.seed", System.currentTimeMillis());

  /** A pattern, as "COPYING .*_POWER". */
  private static final String ONLY = System.getProperty("lab.only", ".*");

  private static final List<LabNode> PAIR = LAB.plan.nodes().subList(0, 2);
  private static final LabNode THIRD = LAB.node("node3");
  private static final List<String> STORAGES = List.of("own", "other");
  private static final HeartbeatGuest GUEST = LAB.guest();
  private static final String DAEMON = " $(cat /run/lab/quorate-api.pid)";

  /** Longer than Corosync takes to say that the quorum is lost. */
  private static final Duration CUT = Duration.ofSeconds(4);

  /** Of the ring's 8192, which the guest overwrites while they are read. */
  private static final int RECORDS = 8000;

  /** Known by a line of the task's log, and about so long. */
  enum Phase {
    PREPARING(true, "on remote node", 200),
    COPYING(true, "copying to node", 100),
    MEMORY(true, "all disks are equal", 700),
    HANDING_OVER(true, "migration status: completed", 25),
    HANDED_OVER(true, "its configuration is on node", 100),
    MIRRORING(false, "virtio0: copying", 500),
    SWITCHING(false, "both volumes are alike", 25);

    private final boolean betweenNodes;
    private final String line;
    private final int ms;

    Phase(boolean betweenNodes, String line, int ms) {
      this.betweenNodes = betweenNodes;
      this.line = line;
      this.ms = ms;
    }
  }

  /** Those of the target come last: a move between storages has none. */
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

  @BeforeAll
  static void aGuestOnADiskThatOnlyItsNodeHas() {
    System.out.println("the moments of -Dlab.seed=" + SEED);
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
  void theGuestKeepsEveryBlock(Phase phase) throws Exception {
    Random moments = new Random(SEED + phase.ordinal());
    int faults = phase.betweenNodes ? Fault.values().length : Fault.TARGET_DAEMON.ordinal();
    for (int round = 0; round < ROUNDS; round++) {
      Fault fault = Fault.values()[round % faults];
      int ms = moments.nextInt(phase.ms);
      if (!(phase + " " + fault).matches(ONLY)) {
        continue;
      }
      long began = System.nanoTime();
      LabNode from = owner();
      Path old = disk();
      DiskRecord before = nextRecord();

      String said = move(phase, ms, fault, from);
      System.out.println(phase + " " + round + " " + fault + ": " + said);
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
          "  %s%s, whole after %d s%n",
          moved ? "moved" : "stayed",
          restarted ? " and started anew" : "",
          (System.nanoTime() - began) / 1_000_000_000);
    }
  }

  /** The source's daemon is held at the moment, for some phases are shorter than a fault takes. */
  private static String move(Phase phase, int ms, Fault fault, LabNode from) throws Exception {
    LabNode to = PAIR.get(1 - PAIR.indexOf(from));
    String line =
        phase.betweenNodes
            ? "qm migrate 100 " + to.name() + " --online --with-local-disks"
            : "qm move-disk 100 virtio0 "
                + (config().contains("virtio0: own:") ? "other" : "own")
                + " --delete 1 --bwlimit 4000";
    type(from, "rm -f /var/log/pve/tasks/*/UPID*");
    List<String> holding = new ArrayList<>(LAB.shell.enter(from));
    holding.addAll(List.of("sh", "-c", "set" + DAEMON + "; read now; kill -STOP $1"));
    Process hold = new ProcessBuilder(holding).start();
    var command = begin(LAB.shell.command(from, "sh", "-c", line));
    Path log =
        await()
            .atMost(LIMIT)
            .pollInterval(Duration.ofMillis(5))
            .until(
                () ->
                    files(from, "var/log/pve/tasks")
                        .filter(file -> file.toString().matches(".*:qm(igrate|move):.*"))
                        .findFirst(),
                found -> found.isPresent() || command.isDone())
            .orElseThrow(() -> new AssertionError(command.join().explanation()));
    while (!command.isDone() && !Files.readString(log).contains(phase.line)) {
      Thread.sleep(1);
    }
    Thread.sleep(ms);
    hold.getOutputStream().close();
    hold.waitFor();
    assertThat(Files.readString(log)).contains(phase.line);

    strike(
        fault, from, fault.name().startsWith("TARGET") ? to : from, log.getFileName().toString());
    Command.Finished end = command.join();
    return (end.out() + end.err()).strip().lines().reduce("", (earlier, last) -> last);
  }

  /** Not in the common pool, which on two processors runs one thing at a time. */
  private static CompletableFuture<Command.Finished> begin(Command command) {
    return CompletableFuture.supplyAsync(command.within(LIMIT)::run, Thread::startVirtualThread);
  }

  private static void strike(Fault fault, LabNode source, LabNode victim, String task) {
    Command goOn = LAB.shell.command(source, "sh", "-c", "kill -CONT" + DAEMON);
    switch (fault) {
      case STOPPED -> {
        var stop =
            begin(
                LAB.shell.command(
                    source, "pvesh", "delete", "/nodes/" + source.name() + "/tasks/" + task));
        Waiting.pause(Duration.ofSeconds(1));
        goOn.run();
        stop.join();
      }
      case SOURCE_DAEMON, TARGET_DAEMON -> {
        type(victim, "kill -KILL" + DAEMON);
        goOn.run();
      }
      case SOURCE_NETWORK, TARGET_NETWORK -> {
        LAB.cuts.add(
            Stream.of(Network.LINK0, Network.LINK1, Network.MANAGEMENT)
                .map(network -> new Cut(victim, network, false))
                .toList());
        goOn.run();
        Waiting.pause(CUT);
        LAB.cuts.heal(Optional.empty());
      }
      case SOURCE_POWER, TARGET_POWER -> {
        new SupervisorClient(LAB.paths).power(Request.Operation.OFF, victim);
        if (!victim.equals(source)) {
          goOn.run();
        }
        new PowerCut(LAB.plan, LAB.paths, LAB.progress).rejoin(victim);
      }
    }
  }

  /** Waits until the nodes have put everything in order; whether the guest had to be started. */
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
        .contains("unused0:")) { // a move that was broken off at its switch keeps the old one
      type(owner(), "qm disk unlink 100 --idlist unused0 --force 1");
    }
    boolean stopped = GUEST.host().isEmpty();
    if (stopped) {
      type(owner(), "qm start 100");
    }
    assertThat(
            PAIR.stream()
                .filter(
                    node ->
                        LAB.shell
                            .command(node, "test", "-e", "/run/qemu-server/100.pid")
                            .run()
                            .ok()))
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
      return all.filter(Files::isRegularFile).toList().stream();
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
