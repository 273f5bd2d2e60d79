package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.lab.OutageCluster.HOST;
import static org.quorate.lab.OutageCluster.PEER;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.OutageCluster.Fencing;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.heartbeat.BootBeats;
import org.quorate.lab.heartbeat.DiskRecord;
import org.quorate.lab.network.Namespaces;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.LabPlan;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Waiting;
import org.quorate.lab.supervisor.SupervisorClient;
import org.quorate.testing.Suite;

/**
 * Guests leave a node that is alive but cannot serve them. The actions are those of a new cluster;
 * only the long grace periods are shortened. Each step passes alone.
 */
@Tag(Suite.IMPAIRMENTS)
class ImpairmentsLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("impairments-state", 3, Duration.ofSeconds(150)).withContainers();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest VM = new HaGuest(LAB);

  /** Longer than a round of the master, in which it would have moved a guest. */
  private static final Duration A_ROUND = Duration.ofSeconds(12);

  private static final String MOUNT_FILER =
      """
      mkdir -p /srv/filer
      setsid bindfs -f /mnt/shared /srv/filer </dev/null >/var/log/bindfs.log 2>&1 &
      echo $! >/run/filer.pid
      until mountpoint -q /srv/filer; do sleep 0.1; done
      """;

  private OutageCluster cluster;

  /** Whether {@link #startOnFiler} has created the storage and its guest. */
  private boolean hasFiler;

  /** Cleared while the cluster is being restored; if that fails, the other steps are skipped. */
  private boolean usable = true;

  @TestFactory
  List<DynamicTest> guestsLeaveAnImpairedNode() throws IOException {
    cluster = new OutageCluster(LAB, false);
    type("ha-manager impairments options --storage-grace 20 --hardware-grace 0 --pressure-grace 5");
    return List.of(
        step("pulled uplink", this::pulledUplink),
        step("restarted switch", this::restartedSwitch),
        step("blocked write", this::blockedWrite),
        step("failing hardware", this::failingHardware),
        step("lasting pressure", this::lastingPressure),
        step("repeated failures", this::repeatedFailures),
        step("held guest waits for its storage", this::heldGuestWaits),
        step("held guest leaves its storage", this::heldGuestLeaves),
        step("queued write", this::queuedWrite));
  }

  private DynamicTest step(String name, ThrowingConsumer<OutageEffects> fault) {
    return LAB.step(
        "impairments",
        name,
        () -> usable,
        () -> {
          usable = false;
          restore();
          usable = true;
          try (OutageEffects effects = new OutageEffects(LAB, cluster)) {
            fault.accept(effects);
            effects.assertHostsUpAndOneWriter();
          }
        });
  }

  /** A restart of quorate-ha ends the hold-down time. */
  private void restore() {
    LAB.cuts.heal(Optional.empty());
    cluster.members.forEach(node -> plug(node, true));
    LAB.run(HOST, "find", "/run/sensors", "-mindepth", "1", "-delete");
    LAB.waitFor(
        "the end of all faults",
        PEER,
        () -> !impairments().matches("(?s).*  (suspected|confirmed):.*"));
    for (String entry : impairments().split("\n(?=node)")) {
      if (entry.contains("recovering")) {
        FAULTS.restart(LAB.node(entry.substring(0, entry.indexOf(':'))), "quorate-ha");
      }
    }
    cluster.restore(Fencing.DEVICES);
  }

  /** The bridge also has the node's own address, so the migration must use another network. */
  private void pulledUplink(OutageEffects effects) throws IOException {
    DiskRecord before = LAB.record(cluster.vm);
    plug(HOST, false);
    awaitDeparture(effects, cluster.vm::host);
    long movedMs = System.currentTimeMillis();
    effects.await("the VM's datagrams", () -> beats(before).lastMs() > movedMs);
    LAB.progress.say("UNREACHABLE: the VM for " + beats(before).gapMaxMs() + " ms");
    awaitDeparture(effects, cluster.container::host);
    effects.assertRebootedOnly(List.of(HeartbeatContainer.SERVICE));
    long last = LAB.record(cluster.vm).counter();
    byte[] image = Files.readAllBytes(cluster.vm.disk());
    assertThat(
            LongStream.rangeClosed(before.counter(), last)
                .filter(number -> DiskRecord.inRing(image, number).isEmpty()))
        .as("lost records")
        .isEmpty();
    for (String line :
        List.of(
            "ha-manager why vm:100", "ha-manager status", "quorate doctor", "quorate incidents")) {
      awaitOutput(line, "no uplink on bridge 'vmbr0'");
    }
  }

  private void restartedSwitch(OutageEffects effects) {
    cluster.members.forEach(node -> plug(node, false));
    awaitOutput("ha-manager why vm:100", "most nodes have the same impairment");
    Waiting.pause(A_ROUND);
    FAULTS.others(HOST).forEach(node -> plug(node, true));
    Waiting.pause(A_ROUND.multipliedBy(2));
    plug(HOST, true);
    effects.assertRebootedOnly(List.of());
    assertThat(cluster.vm.host()).contains(HOST);
  }

  /** The old QEMU's last write is in the node's TCP queue when the path returns. */
  private void blockedWrite(OutageEffects effects) throws IOException {
    HeartbeatGuest guest = cluster.startOnIscsi();
    String boot = LAB.record(guest).boot();
    LAB.cuts.add(List.of(HOST), List.of(Network.STORAGE));
    awaitOutput("ha-manager why " + guest.service(), "cannot reach storage 'san'");
    effects.await("a new instance", () -> !LAB.record(guest).boot().equals(boot));
    LAB.cuts.heal(Optional.empty());
    awaitDeparture(effects, guest::host);
    awaitOutput("ha-manager impairments", "recovering");
    effects.await(
        "the end of the old connection",
        () -> LAB.run(HOST, "ss", "-Ht", "state", "fin-wait-1", "dport", "3260").isBlank());
    LAB.awaitBeats(guest, PEER);
    assertThat(LAB.record(guest).violations()).as("foreign writes over iSCSI").isZero();
    effects.assertRebootedOnly(List.of());
    assertThat(cluster.vm.host()).as("the node of a VM on another storage").contains(HOST);
  }

  private void failingHardware(OutageEffects effects) {
    inject("proc/meminfo", "HardwareCorrupted: 4 kB");
    awaitOutput("quorate doctor", "node2 has failing hardware");
    type(
        "ha-manager rules add node-affinity new --nodes node2 --resources "
            + cluster.bystander.service());
    Waiting.pause(A_ROUND);
    type("ha-manager rules remove new");
    assertThat(cluster.bystander.host()).contains(PEER);
    assertThat(cluster.vm.host()).contains(HOST);

    type("ha-manager impairments options --hardware migrate");
    awaitDeparture(effects, cluster.vm::host);
    awaitDeparture(effects, cluster.container::host);
    effects.assertRebootedOnly(List.of(HeartbeatContainer.SERVICE));
  }

  /** No imbalance exceeds this threshold, so only the pressure moves the VM. */
  private void lastingPressure(OutageEffects effects) {
    LAB.run(HOST, "pct", "set", "200", "--cores", "1"); // without a limit, it counts as no load
    type("ha-manager set ct:200 --auto-rebalance 0");
    type(
        "pvesh set /cluster/options --crs ha=static,ha-auto-rebalance=1,ha-auto-rebalance-threshold=100,ha-auto-rebalance-hold-duration=1");
    try {
      Waiting.pause(A_ROUND);
      assertThat(cluster.vm.host()).contains(HOST);
      inject("proc/pressure/cpu", "some avg10=90.00 avg60=90.00 avg300=90.00 total=1");
      awaitOutput("quorate doctor", "node2 is under CPU pressure");
      awaitDeparture(effects, cluster.vm::host);
    } finally {
      type("pvesh set /cluster/options --delete crs");
    }
    effects.assertRebootedOnly(List.of());
  }

  private void repeatedFailures(OutageEffects effects) {
    type("ha-manager rules add node-affinity home --nodes node2 --resources vm:100");
    effects.expectPowerCut();
    for (int failure = 0; failure < 3; failure++) {
      VM.awaitStartedOn(HOST);
      String boot = VM.boot();
      FAULTS.powerOff(HOST);
      assertThat(VM.awaitRestart(boot)).isNotEqualTo(HOST);
      FAULTS.rejoin(HOST);
    }
    cluster.awaitMembers();
    for (String line : List.of("ha-manager why vm:100", "quorate doctor", "quorate incidents")) {
      awaitOutput(line, "quarantined");
    }
    Waiting.pause(A_ROUND);
    assertThat(VM.hasQemuOn(HOST)).isFalse();

    type("ha-manager impairments release node2");
    VM.awaitStartedOn(HOST);
    type("ha-manager rules remove home");
  }

  /** Starts a VM on {@link OutageCluster#HOST} whose disk is on a FUSE mount. */
  private HeartbeatGuest startOnFiler(String policy) throws IOException {
    HeartbeatGuest guest = HeartbeatGuest.ofNode(LAB.plan, LAB.paths, HOST);
    if (!hasFiler) {
      hasFiler = true;
      for (LabNode node : cluster.members) {
        LAB.run(node, "bash", "-ec", MOUNT_FILER);
      }
      type("pvesm add dir filer --path /srv/filer --shared 1 --is_mountpoint 1 --content images");
      guest.create(HOST, "filer");
      guest.makeHighlyAvailable(HOST);
      var unused = guest.firstBeat(HOST);
    }
    type("ha-manager set " + guest.service() + " --impaired-storage " + policy);
    cluster.place(guest.service(), "migrate", HOST);
    LAB.awaitBeats(guest, HOST);
    return guest;
  }

  private static void signalFiler(String signal) {
    LAB.run(HOST, "sh", "-c", "kill -" + signal + " $(cat /run/filer.pid)");
  }

  /** All links fail until the guests have drained; the host then returns without the filer. */
  private void loseFilerInAHold(OutageEffects effects, HeartbeatGuest guest) {
    LAB.cuts.add(cluster.members, cluster.votingNetworks());
    effects.awaitHeld();
    signalFiler("STOP");
    LAB.cuts.heal(Optional.empty());
    effects.awaitResumed(OutageCluster.SERVICES);
    for (String line :
        List.of("ha-manager why " + guest.service(), "ha-manager status", "quorate doctor")) {
      awaitOutput(line, "a new HA lease, but its storage does not respond");
    }
  }

  /** After the resume, the sensor reports the fault until its next check. */
  private void heldGuestWaits(OutageEffects effects) throws IOException {
    HeartbeatGuest guest = startOnFiler("tell");
    String boot = LAB.record(guest).boot();
    try {
      loseFilerInAHold(effects, guest);
      effects.await(
          "the report about the held guest",
          () -> LAB.logged(HOST, "is still held, because its node cannot reach") > 0);
    } finally {
      signalFiler("CONT");
    }
    assertThat(effects.awaitEnd(guest.service()).resumed()).isTrue();
    type("ha-manager set " + guest.service() + " --impaired-storage relocate");
    awaitOutput("ha-manager impairments", "recovering");
    LAB.awaitBeats(guest, HOST);
    assertThat(LAB.logged(HOST, "relocating " + guest.service())).isZero();
    assertThat(LAB.record(guest).boot()).isEqualTo(boot);
    effects.assertRebootedOnly(List.of());
  }

  /** The working container forbids a reset, and a guest that has drained needs none. */
  private void heldGuestLeaves(OutageEffects effects) throws IOException {
    HeartbeatGuest guest = startOnFiler("relocate");
    String boot = LAB.record(guest).boot();
    try {
      loseFilerInAHold(effects, guest);
      effects.await("a new instance", () -> !LAB.record(guest).boot().equals(boot));
    } finally {
      signalFiler("CONT");
    }
    assertThat(effects.awaitEnd(guest.service()).reason()).contains("could not resume");
    LAB.awaitBeats(guest, PEER);
    assertThat(LAB.record(guest).violations()).as("foreign writes").isZero();
    effects.assertRebootedOnly(List.of());
  }

  /** A stopped FUSE daemon keeps a write in the kernel, as a hard NFS mount does. */
  private void queuedWrite(OutageEffects effects) throws IOException {
    HeartbeatGuest guest = startOnFiler("relocate");
    String boot = LAB.record(guest).boot();
    String working = VM.boot();

    signalFiler("STOP");
    awaitOutput("ha-manager why " + guest.service(), "is not reset: ct:200 cannot migrate live");
    effects.assertHostsUp();

    effects.expectPowerCut();
    type("ha-manager relocate ct:200 node3");
    awaitDeparture(effects, cluster.vm::host);
    effects.await("a new instance", () -> !LAB.record(guest).boot().equals(boot));
    LAB.awaitBeats(guest, PEER);
    assertThat(LAB.record(guest).violations()).as("foreign writes").isZero();
    assertThat(VM.boot()).as("the boot ID of the VM on another storage").isEqualTo(working);
  }

  private static void plug(LabNode node, boolean in) {
    Namespaces.ip(
        LabPlan.SWITCH_NAMESPACE,
        List.of("link set " + node.switchPort(Network.MANAGEMENT) + (in ? " up" : " down")));
  }

  private static void inject(String file, String reading) {
    LAB.shell
        .command(HOST, "install", "-D", "/dev/stdin", "/run/sensors/" + file)
        .reading(reading + "\n")
        .check();
  }

  private static BootBeats beats(DiskRecord record) {
    return new SupervisorClient(LAB.paths)
        .heartbeats().beats().stream()
            .filter(one -> one.boot().equals(record.boot()))
            .findFirst()
            .orElseThrow();
  }

  private static void awaitDeparture(OutageEffects effects, Supplier<Optional<LabNode>> host) {
    effects.await(
        "the guest on another node",
        () -> host.get().filter(node -> !node.equals(HOST)).isPresent());
  }

  private static void awaitOutput(String line, String part) {
    try {
      LAB.waitFor("\"%s\" in '%s'".formatted(part, line), PEER, () -> output(line).contains(part));
    } finally {
      LAB.progress.say(output(line));
    }
  }

  private static String impairments() {
    return output("ha-manager impairments");
  }

  private static String output(String line) {
    return LAB.shell.command(PEER, line.split(" ")).run().out();
  }

  private static void type(String line) {
    LAB.run(PEER, line.split(" "));
  }
}
