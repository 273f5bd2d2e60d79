package org.quorate.lab;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.ProcessId;
import org.quorate.testing.QueuedFile;
import org.quorate.testing.Suite;

/**
 * Users' top complaint is that a flapping network resets every host. Here it resets none: a node
 * that lost its cluster holds its HA guests, proves that they cannot write, and stays up.
 */
@Tag(Suite.HA)
class BlinkingNetworkTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  @RegisterExtension
  static final TestLab LAB = new TestLab("blink-state", 3, LIMIT).freshAfterFailure();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  /** The node that runs the HA guest when a scenario begins. */
  private LabNode host;

  @BeforeEach
  void anHaGuestRuns() throws IOException {
    host = GUEST.ensureRunning();
    FAULTS.awaitLinks();
  }

  @Test
  void theStatusShowsProfileAndWatchdog() {
    String armed = "watchdog " + host.name() + " (armed by";
    LAB.waitFor(
        "the armed watchdog", host, () -> LAB.run(host, "ha-manager", "status").contains(armed));
    assertThat(LAB.run(host, "ha-manager", "status"))
        .containsPattern(Pattern.quote(armed) + " .*LRM, \\d+ s left, /dev/watchdog")
        .contains("profile fast, all nodes run Quorate's HA manager");
  }

  @Test
  @DiscardsLab("it has no fence devices any more")
  void anIsolatedNodeWithoutAFenceDeviceIsWaitedForByItsLeaseAndNotReset() {
    LAB.run(host, "rm", "/etc/pve/ha/fence.cfg");
    LAB.run(host, "qm", "create", "210", "--memory", "16");
    LAB.run(host, "qm", "create", "211", "--memory", "16");
    LAB.run(host, "qm", "start", "211");
    List<Optional<ProcessId>> before = LAB.hosts();
    FAULTS.others(host).forEach(this::awaitNoFenceDevice);
    String boot = GUEST.boot();
    FAULTS.isolate(host);
    FAULTS.awaitAlone(host);
    LabNode survivor = GUEST.awaitRestart(boot);
    assertThat(survivor).isNotEqualTo(host);
    assertThat(LAB.run(survivor, "ha-manager", "status"))
        .contains(
            "ledger " + host.name() + " lost", "its HA guests are fenced by lease, but the host");
    LAB.run(survivor, "mv", config(host, 211), config(survivor, 211));
    GUEST.awaitHeldOn(host);
    var start = LAB.shell.command(host, "qm", "start", "210").within(LIMIT).run();
    assertThat(start.ok()).as("a guest outside HA starts without quorum").isFalse();
    assertThat(start.err()).contains("no quorum?", "'pvecm status'", "'pvecm expected 1'");
    FAULTS.healLinks();
    LAB.awaitNoHolds();
    LAB.waitFor(
        "the node's return",
        host,
        () -> { // idle where the HA manager had to restart
          String status = LAB.run(survivor, "ha-manager", "status");
          return status.contains("lrm " + host.name() + " (active")
              || status.contains("lrm " + host.name() + " (idle");
        });
    assertThat(LAB.hosts()).as("no host was reset").isEqualTo(before);
    GUEST.assertNoForeignWrites();
    aGuestThatWasMovedMeanwhileIsTold(host, survivor);
  }

  /**
   * The lab's nodes share one kernel, so the test plays the reset's effect on the queue: it is
   * discarded if the host was reset before the failover, and reaches the disk otherwise.
   */
  @Test
  @DiscardsLab("it has no fence devices any more")
  void anIsolatedNodeThatHoldsAWriteOfItsKilledGuestIsReset(@TempDir Path directory)
      throws Exception {
    LAB.run(host, "rm", "/etc/pve/ha/fence.cfg");
    FAULTS.others(host).forEach(this::awaitNoFenceDevice);
    Path file = directory.resolve("path");
    try (QueuedFile path = new QueuedFile(LAB.guest().disk(), file)) {
      String loop = losetup("--find", "--show", file.toString());
      try {
        restartOnSan(loop);
        String boot = GUEST.boot();
        long before = resets();
        path.stall();
        path.awaitQueued();
        FAULTS.isolate(host);
        LabNode survivor = GUEST.awaitRestart(boot);
        boolean wasReset = resets() > before;
        if (!wasReset) {
          LAB.run(survivor, "qm", "suspend", "100"); // its next write would hide the late one
          path.resume();
          assertThat(GUEST.boot()).as("the disk's last writer").isNotEqualTo(boot);
        }
        LAB.awaitBeats(LAB.guest(), survivor);
        GUEST.assertNoForeignWrites();
        assertThat(wasReset).as("the host was reset").isTrue();

      } finally {
        var unused = losetup("--detach", loop);
      }
    }
    LAB.waitFor("the host's boot", host, () -> haLog(host).contains("may be pending"));
    assertThat(haLog(host)).contains("VM 100 was killed, but writes to '/dev/san'");
  }

  /** In the lab, a reset completes only when the daemon's flush of the stalled device has ended. */
  private long resets() throws IOException {
    return Files.readAllLines(LAB.paths.supervisorLog()).stream()
        .filter(line -> line.contains(host.name() + ": watchdog not fed"))
        .count();
  }

  /** The guest's disk becomes {@code /dev/san}: the device on its node, the image on the others. */
  private void restartOnSan(String loop) throws IOException {
    LAB.run(host, "ha-manager", "set", "vm:100", "--state", "stopped");
    LAB.waitFor("the guest to stop", host, () -> !GUEST.hasQemuOn(host));
    LAB.run(host, "mknod", "/dev/san", "b", "7", loop.substring("/dev/loop".length()));
    String image = "/mnt/shared/images/100/" + LAB.guest().disk().getFileName();
    FAULTS.others(host).forEach(node -> LAB.run(node, "ln", "-s", image, "/dev/san"));
    String args =
        LAB.run(host, "sed", "-n", "s/^args: //p", config(host, 100)).strip()
            + " -drive file=/dev/san,if=none,id=san,format=raw,cache=none,aio=io_uring"
            + " -device virtio-blk-pci,drive=san,addr=0xa";
    LAB.run(host, "qm", "set", "100", "--delete", "virtio0", "--args", args);
    LAB.run(host, "ha-manager", "set", "vm:100", "--state", "started");
    GUEST.awaitStartedOn(host);
  }

  private static String losetup(String... arguments) throws Exception {
    Process losetup =
        new ProcessBuilder(Stream.concat(Stream.of("losetup"), Stream.of(arguments)).toList())
            .redirectErrorStream(true)
            .start();
    String output = new String(losetup.getInputStream().readAllBytes(), UTF_8).strip();
    assertThat(losetup.waitFor()).as(output).isZero();
    return output;
  }

  private static String haLog(LabNode node) {
    return LAB.shell.on(node)
        ? LAB.shell.command(node, "cat", "/var/log/quorate/quorate-ha.log").run().out()
        : "";
  }

  /** The HA manager rereads fence.cfg periodically, and logs what changed. */
  private void awaitNoFenceDevice(LabNode node) {
    String line = "fence devices of " + host.name() + ": none";
    LAB.waitFor(
        node.name() + " to have no fence device for " + host.name(),
        node,
        () -> LAB.logged(node, line) > 0);
  }

  /** 211 runs on that node, and its file was moved manually while no node could see it. */
  private static void aGuestThatWasMovedMeanwhileIsTold(LabNode host, LabNode owner) {
    String told =
        "VM 211 is running on node '" + host.name() + "', but its configuration is on node";
    LAB.waitFor(
        "the word of a guest that two nodes may run",
        owner,
        () -> LAB.run(owner, "pvesh", "get", "/cluster/log").contains(told));
    assertThat(LAB.shell.command(owner, "qm", "start", "211").within(LIMIT).run().err())
        .contains("it is still running on node '" + host.name() + "'");
    LAB.run(host, "qm", "stop", "211");
    LAB.run(owner, "qm", "start", "211");
  }

  private static String config(LabNode node, int vmid) {
    return "/etc/pve/nodes/" + node.name() + "/qemu-server/" + vmid + ".conf";
  }
}
