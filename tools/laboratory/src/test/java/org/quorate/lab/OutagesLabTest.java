package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.lab.OutageCluster.HOST;
import static org.quorate.lab.OutageCluster.PEER;
import static org.quorate.lab.OutageCluster.SERVICES;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.quorate.lab.OutageCluster.Fencing;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.Waiting;
import org.quorate.testing.Suite;

/**
 * A guest loses its memory only if its host fails or it is started elsewhere (S12). Each step
 * passes alone. {@code -Dlab.outages=SECONDS,...} sets the durations of the total outages, {@code
 * -Dlab.fencing=DEVICES} or {@code NONE} selects one kind of fencing, and {@code
 * -Dlab.qdevice=true} makes the third node a QDevice.
 */
@Tag(Suite.OUTAGES)
class OutagesLabTest {
  private static final Duration LIMIT = Duration.ofSeconds(150);

  @RegisterExtension
  static final TestLab LAB = new TestLab("outages-state", 3, LIMIT).withContainers();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final List<Duration> OUTAGES =
      Stream.of(System.getProperty("lab.outages", "15,100").split(",", -1))
          .map(Long::valueOf)
          .map(Duration::ofSeconds)
          .toList();

  private static final List<Fencing> FENCING =
      Stream.of(System.getProperty("lab.fencing", "DEVICES,NONE").split(",", -1))
          .map(Fencing::valueOf)
          .toList();

  /** The guests' host returns this long after the other nodes. */
  private static final Duration LATE_RETURN = Duration.ofSeconds(20);

  /** A watchdog that was left armed has reset its host by then. */
  private static final Duration WATCHDOG = Duration.ofSeconds(12);

  private OutageCluster cluster;

  /** Cleared while the cluster is being restored; if that fails, the other steps are skipped. */
  private boolean usable = true;

  @TestFactory
  List<DynamicTest> guestsKeepTheirMemory() throws IOException {
    cluster = new OutageCluster(LAB, Boolean.getBoolean("lab.qdevice"));
    List<DynamicTest> steps = new ArrayList<>();
    for (Fencing fencing : FENCING) {
      boolean devices = fencing == Fencing.DEVICES;
      for (Duration length : OUTAGES) {
        steps.add(
            step(
                fencing,
                "outage of " + length.toSeconds() + " s",
                effects -> outage(effects, length)));
      }
      steps.add(step(fencing, "unreachable storage", this::unreachableStorage));
      steps.add(
          step(
              fencing,
              "slow restart of corosync and quorate-api",
              effects -> restartSlowly(effects, Map.of("corosync", HOST, "quorate-api", HOST))));
      // Both nodes have HA guests, and each gets both daemons in turn.
      Map<String, LabNode> daemons =
          Map.of("quorate-clusterfs", devices ? HOST : PEER, "quorate-ha", devices ? PEER : HOST);
      steps.add(
          step(
              fencing,
              "slow restart of quorate-clusterfs and quorate-ha",
              effects -> restartSlowly(effects, daemons)));
      steps.add(step(fencing, "stalled quorate-clusterfs", this::stalledClusterFs));
      steps.add(step(fencing, "stopped corosync", this::stoppedCorosync));
      steps.add(
          step(
              devices ? Fencing.DELAYED : fencing,
              "isolated node returns",
              this::isolatedNodeReturns));
    }
    if (FENCING.contains(Fencing.NONE)) {
      steps.add(step(Fencing.NONE, "moved away and back", this::movedAwayAndBack));
      steps.add(step(Fencing.NONE, "power cut during a hold", this::powerCutDuringAHold));
    }
    return steps;
  }

  private DynamicTest step(Fencing fencing, String name, ThrowingConsumer<OutageEffects> fault) {
    return LAB.step(
        "outages-" + cluster.members.size(),
        name + (fencing == Fencing.NONE ? " without" : " with") + " fence devices",
        () -> usable,
        () -> {
          usable = false;
          cluster.restore(fencing);
          usable = true;
          try (OutageEffects effects = new OutageEffects(LAB, cluster)) {
            fault.accept(effects);
            effects.assertHostsUpAndOneWriter();
          }
        });
  }

  /** An outage of a minute or more leaves time for attempts to end the hold. */
  private void outage(OutageEffects effects, Duration length) throws IOException {
    LAB.cuts.add(cluster.members, cluster.votingNetworks());
    long endNs = System.nanoTime() + length.toNanos();
    if (length.toMinutes() > 0) {
      effects.awaitHeld();
      effects.assertNoWriteDuring(
          "resume commands and a kill of quorate-ha",
          () -> {
            assertCommandsRespectTheHold();
            FAULTS.kill(HOST, "quorate-ha");
            pauseUntil(effects, endNs);
          });
    }
    pauseUntil(effects, endNs);
    returnOneByOne(effects);
    effects.awaitResumed(SERVICES);
    effects.assertRebootedOnly(List.of());
  }

  private static void assertCommandsRespectTheHold() {
    for (String line : List.of("qm resume 100", "pct resume 200")) {
      Command.Finished refused = type(HOST, line);
      assertThat(refused.ok()).as("'%s' succeeds", line).isFalse();
      assertThat(refused.err() + refused.out()).as(line).contains("held");
    }
    for (String line : List.of("qm status 100 --verbose", "ha-manager status")) {
      Command.Finished status = type(HOST, line);
      assertThat(status.out()).as("%s; its errors: %s", line, status.err()).contains("held");
    }
    assertThat(type(HOST, "ha-manager status").out()).doesNotContain("armed by");
    new HaGuest(LAB).awaitHeldOn(HOST);
  }

  private void returnOneByOne(OutageEffects effects) {
    FAULTS.others(HOST).forEach(node -> LAB.cuts.heal(Optional.of(node)));
    pauseUntil(effects, System.nanoTime() + LATE_RETURN.toNanos());
    effects.awaitHeld();
    LAB.cuts.heal(Optional.empty());
  }

  /** All networks fail, so the late host cannot answer the others either. */
  private void unreachableStorage(OutageEffects effects) throws IOException {
    HeartbeatGuest guest = cluster.startOnIscsi();
    String boot = LAB.record(guest).boot();
    LAB.cuts.add(cluster.members, List.of(Network.values()));
    effects.awaitHeld();
    returnOneByOne(effects);
    effects.awaitResumed(Stream.concat(SERVICES.stream(), Stream.of(guest.service())).toList());
    effects.assertRebootedOnly(List.of());
    long counter = LAB.record(guest).counter();
    // The first record may be one that was queued.
    effects.await(
        "new records over iSCSI", () -> Math.abs(LAB.record(guest).counter() - counter) > 1);
    assertThat(LAB.record(guest).boot()).as("the boot ID of the VM on iSCSI").isEqualTo(boot);
    assertThat(LAB.record(guest).violations()).as("foreign writes over iSCSI").isZero();
  }

  private void restartSlowly(OutageEffects effects, Map<String, LabNode> daemons) {
    Map<String, String> before = new HashMap<>();
    List<CompletableFuture<Command.Finished>> restarts = new ArrayList<>();
    daemons.forEach((daemon, node) -> {
      before.put(daemon, LAB.shell.pid(node, daemon).orElseThrow());
      restarts.add(
          CompletableFuture.supplyAsync(
              () -> type(node, "LAB_RESTART_SECONDS=55 systemctl restart " + daemon),
              Thread::startVirtualThread));
    });
    List<Command.Finished> finished = restarts.stream().map(CompletableFuture::join).toList();
    effects.assertHostsUp();
    finished.forEach(one -> assertThat(one.ok()).withFailMessage(one::explanation).isTrue());
    daemons.forEach((daemon, node) ->
        effects.await(
            "a new process of " + daemon,
            () ->
                LAB.shell
                    .pid(node, daemon)
                    .filter(pid -> !pid.equals(before.get(daemon)))
                    .isPresent()));
    effects.assertRebootedOnly(List.of());
    cluster.members.forEach(effects::assertNeverHeld);
  }

  /** The daemon continues just as the others may take over, so either outcome is right. */
  private void stalledClusterFs(OutageEffects effects) {
    FAULTS.whilePaused(HOST, "quorate-clusterfs", effects::awaitHeld);
    List<String> discarded =
        SERVICES.stream().filter(service -> !effects.awaitEnd(service).resumed()).toList();
    effects.assertRebootedOnly(discarded);
    for (String service : discarded) {
      Optional<LabNode> now =
          service.equals(cluster.vm.service()) ? cluster.vm.host() : cluster.container.host();
      assertThat(now)
          .as("the node of %s after %s", service, LAB.holds.last(HOST, service))
          .isNotEqualTo(Optional.of(HOST));
    }
    effects.assertNeverHeld(PEER);
  }

  /** The host stays up through the failover, and discards its copies when it rejoins. */
  private void stoppedCorosync(OutageEffects effects) {
    LAB.run(HOST, "systemctl", "stop", "corosync");
    try {
      effects.awaitHeld();
      effects.awaitFailover();
      new HaGuest(LAB).awaitHeldOn(HOST);
    } finally {
      if (LAB.shell.on(HOST)) {
        LAB.run(HOST, "systemctl", "start", "corosync");
      }
    }
    for (String service : SERVICES) {
      assertThat(effects.awaitEnd(service).resumed()).as("the old %s resumed", service).isFalse();
    }
    effects.awaitAttached(1);
    pauseUntil(effects, System.nanoTime() + WATCHDOG.toNanos());
    effects.assertRebootedOnly(SERVICES);
    effects.assertNeverHeld(PEER);
  }

  private void isolatedNodeReturns(OutageEffects effects) {
    isolateUntilHeld(effects);
    LAB.cuts.heal(Optional.empty());
    effects.awaitResumed(SERVICES);
    effects.assertRebootedOnly(List.of());
    effects.assertNeverHeld(PEER);
  }

  /** The successors are stopped by then, so any write to the images would be a held copy's. */
  private void movedAwayAndBack(OutageEffects effects) throws IOException {
    isolateUntilHeld(effects);
    effects.awaitFailover();
    SERVICES.forEach(cluster::stop);
    SERVICES.forEach(cluster::unmanage); // or HA would take them from the lost node again
    for (String file : List.of("qemu-server/100.conf", "lxc/200.conf")) {
      LAB.run(PEER, "sh", "-ec", "cd /etc/pve/nodes; mv */$0 $1/$0", file, HOST.name());
    }
    effects.assertNoWriteDuring(
        "the rejoin",
        () -> {
          LAB.cuts.heal(Optional.empty());
          for (String service : SERVICES) {
            assertThat(effects.awaitEnd(service).reason())
                .as("why %s was discarded", service)
                .contains("moved or changed");
          }
          effects.awaitAttached(0);
          pauseUntil(effects, System.nanoTime() + WATCHDOG.toNanos());
        });
  }

  /** No node has quorum, so no successor writes to the images. */
  private void powerCutDuringAHold(OutageEffects effects) throws IOException {
    LAB.cuts.add(cluster.members, cluster.votingNetworks());
    effects.awaitHeld();
    effects.expectPowerCut();
    effects.assertNoWriteDuring(
        "the power cut",
        () -> {
          FAULTS.cutPower(HOST);
          effects.awaitAttached(0);
        });
    FAULTS.powerOn(HOST);
    LAB.cuts.heal(Optional.empty());
    effects.assertRebootedOnly(SERVICES);
  }

  private void isolateUntilHeld(OutageEffects effects) {
    LAB.cuts.add(List.of(HOST), cluster.votingNetworks());
    effects.awaitHeld();
  }

  private static void pauseUntil(OutageEffects effects, long endNs) {
    while (endNs - System.nanoTime() > 0) {
      Waiting.pause(Duration.ofMillis(100));
      effects.assertHostsUp();
    }
  }

  private static Command.Finished type(LabNode node, String line) {
    return LAB.shell.command(node, "sh", "-c", line).within(LIMIT).run();
  }
}
