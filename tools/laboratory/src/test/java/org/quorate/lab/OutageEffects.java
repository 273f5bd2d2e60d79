package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.lab.OutageCluster.HOST;
import static org.quorate.lab.OutageCluster.SERVICES;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.quorate.containment.hold.HoldRecords;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.ProcessId;

/** Compares the hosts and guests of an {@link OutageCluster} with their state before a fault. */
final class OutageEffects implements AutoCloseable {
  private static final String PROVEN = "no HA guest can write here any more";

  private final TestLab lab;
  private final OutageCluster cluster;
  private final VolumeWriters writers;
  private final Instant began = Instant.now();
  private final long proofs;
  private final Map<String, String> boots;

  /** The hosts that have to stay up; {@link #expectPowerCut} removes one. */
  private final Map<LabNode, ProcessId> hosts = new HashMap<>();

  OutageEffects(TestLab lab, OutageCluster cluster) {
    this.lab = lab;
    this.cluster = cluster;
    proofs = lab.logged(HOST, PROVEN);
    boots = boots();
    cluster.members.forEach(
        node -> hosts.put(node, ProcessId.read(lab.paths.pid1(node)).orElseThrow()));
    writers = new VolumeWriters(lab, cluster.container);
  }

  private Map<String, String> boots() {
    return Map.of(
        cluster.vm.service(),
        lab.record(cluster.vm).boot(),
        cluster.bystander.service(),
        lab.record(cluster.bystander).boot(),
        HeartbeatContainer.SERVICE,
        cluster.container.awaitBootAfter(""));
  }

  private boolean rebooted(String service) {
    return !boots.get(service).equals(boots().get(service));
  }

  private Optional<HoldRecords.Ended> endedHold(LabNode node, String service) {
    return lab.holds.last(node, service).filter(ended -> ended.hold().since().isAfter(began));
  }

  /** A wait that fails as soon as a host is lost. */
  void await(String what, BooleanSupplier seen) {
    lab.waitFor(
        what,
        HOST,
        () -> {
          assertHostsUp();
          return seen.getAsBoolean();
        });
  }

  void assertHostsUp() {
    hosts.forEach((node, init) ->
        assertThat(init.alive())
            .withFailMessage("%s was reset or powered off; see supervisor.log", node.name())
            .isTrue());
  }

  void expectPowerCut() {
    hosts.remove(HOST);
  }

  /** Waits until the host has closed its watchdog, and has killed neither guest for that. */
  void awaitHeld() {
    await("the log line '" + PROVEN + "'", () -> lab.logged(HOST, PROVEN) > proofs);
    for (String service : SERVICES) {
      assertThat(lab.holds.on(HOST))
          .as("held guests; end of the hold of %s: %s", service, endedHold(HOST, service))
          .contains(service);
    }
  }

  /** Neither image of the host's guests is written to while the action runs. */
  void assertNoWriteDuring(String what, Runnable action) throws IOException {
    Map<Path, FileTime> before = modified();
    action.run();
    assertThat(modified()).as("the images' modification times after %s", what).isEqualTo(before);
  }

  private Map<Path, FileTime> modified() throws IOException {
    Path disk = cluster.vm.disk();
    Path volume = cluster.container.image();
    return Map.of(disk, Files.getLastModifiedTime(disk), volume, Files.getLastModifiedTime(volume));
  }

  /** Waits for the end of a hold on the host that began since the fault. */
  HoldRecords.Ended awaitEnd(String service) {
    await("the end of the hold of " + service, () -> !lab.holds.on(HOST).contains(service));
    return endedHold(HOST, service)
        .orElseThrow(() -> new AssertionError(service + " was never held on " + HOST.name()));
  }

  /** Call right after the repair: it prints how long after quorum each guest resumed. */
  void awaitResumed(List<String> services) {
    LabFaults faults = new LabFaults(lab);
    await("quorum on " + HOST.name(), () -> faults.members(HOST).quorate());
    Instant quorum = Instant.now();
    for (String service : services) {
      HoldRecords.Ended ended = awaitEnd(service);
      assertThat(ended.reason()).as("why %s was not resumed", service).isEmpty();
      Duration afterQuorum = Duration.between(quorum, ended.hold().since().plus(ended.duration()));
      lab.progress.say(
          "RESUMED: %s %d ms after quorum, held for %d ms"
              .formatted(service, afterQuorum.toMillis(), ended.duration().toMillis()));
    }
  }

  void awaitFailover() {
    for (String service : SERVICES) {
      await("the failover of " + service, () -> rebooted(service));
    }
  }

  /** Waits until that many loop devices can write to the container's image. */
  void awaitAttached(int count) {
    await(count + " loop devices on the container's image", () -> writers.attached() == count);
  }

  void assertNeverHeld(LabNode node) {
    assertThat(lab.holds.on(node)).as("held guests on %s", node.name()).isEmpty();
    for (String service : boots.keySet()) {
      assertThat(endedHold(node, service)).as("a hold on %s", node.name()).isEmpty();
    }
  }

  /** Waits until all guests write; all but these have kept their memory. */
  void assertRebootedOnly(List<String> services) {
    cluster.awaitMembers();
    lab.awaitNoHolds();
    cluster.awaitWrites();
    assertThat(boots.keySet())
        .filteredOn(this::rebooted)
        .as("guests with a new boot ID")
        .containsExactlyInAnyOrderElementsOf(services);
  }

  /** What holds after every fault. */
  void assertHostsUpAndOneWriter() {
    assertHostsUp();
    for (HeartbeatGuest guest : List.of(cluster.vm, cluster.bystander)) {
      assertThat(lab.record(guest).violations())
          .as("foreign writes of %s", guest.service())
          .isZero();
    }
    assertThat(cluster.container.foreignWrites()).as("foreign writes of the container").isEmpty();
    writers.assertOneWriter();
  }

  @Override
  public void close() {
    writers.close();
  }
}
