package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.demo.HeartbeatContainer;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;
import org.quorate.testing.Suite;

/** An HA container on shared storage fails over many times, and never has two writers. */
@Tag(Suite.CONTAINER_FAILOVER)
class ContainerFailoverLabTest {
  private static final int ROUNDS = Integer.getInteger("lab.rounds", 20);

  @RegisterExtension
  static final TestLab LAB =
      new TestLab("container-failover", 3, Duration.ofSeconds(120)).withContainers();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final LabNode NODE1 = LAB.node("node1");

  private final HeartbeatContainer container = new HeartbeatContainer(LAB.plan, LAB.paths);
  private final FenceDevices fenceDevices = new FenceDevices(LAB.plan, LAB.paths);

  private VolumeWriters writers;
  private String boot = "";

  @BeforeEach
  void startTheContainer() throws IOException {
    container.create(NODE1);
    writers = new VolumeWriters(LAB, container);
    container.makeHighlyAvailable(NODE1);
    boot = container.awaitBootAfter("");
  }

  @AfterEach
  void stopObserving() {
    writers.close();
  }

  @Test
  @Tag(Suite.CONTAINER_POWER)
  @DiscardsLab("it leaves its container")
  void survivesPowerCutsWithADirtyJournal() {
    for (int round = 1; round <= ROUNDS; round++) {
      fenceDevices.awaitVerified();
      LabNode victim = container.host().orElseThrow();

      FAULTS.cutPower(victim);
      assertThat(debugfs("stats -h")).contains("needs_recovery");
      assertThat(debugfs("dump_mmp")).contains("sequence:").doesNotContain("ff4d4d50");

      awaitFailover(round, victim);
      FAULTS.rejoin(victim);
    }
    verifyTheVolume();
  }

  @Test
  @Tag(Suite.CONTAINER_NETWORK)
  @DiscardsLab("it leaves its container, and no fence devices")
  void survivesPartitionsAndAStallWithoutFenceDevicesAndWithoutAReset() {
    fenceDevices.removeAll();
    List<Optional<ProcessId>> hosts = LAB.hosts();
    for (int round = 1; round <= ROUNDS; round++) {
      LabNode victim = container.host().orElseThrow();

      FAULTS.isolate(victim);

      awaitFailover(round, victim);
      assertThat(LAB.hosts()).as("the isolated node held the volume in time").isEqualTo(hosts);
      FAULTS.healLinks();
      FAULTS.awaitAllMembers();
      LAB.awaitNoHolds();
    }
    LabNode stalled = container.host().orElseThrow();
    FAULTS.whilePaused(stalled, "quorate-clusterfs", () -> awaitFailover(ROUNDS + 1, stalled));
    FAULTS.awaitAllMembers();
    LAB.awaitNoHolds();
    assertThat(LAB.hosts()).as("the stalled node held the volume in time").isEqualTo(hosts);
    verifyTheVolume();
  }

  private void awaitFailover(int round, LabNode victim) {
    boot = container.awaitBootAfter(boot);
    LabNode host = container.host().orElseThrow();
    LAB.progress.say("round %d: %s to %s".formatted(round, victim.name(), host.name()));
    assertThat(host).isNotEqualTo(victim);
    writers.assertOneWriter();
    assertThat(container.foreignWrites()).isEmpty();
  }

  private void verifyTheVolume() {
    LAB.run(NODE1, "ha-manager", "set", HeartbeatContainer.SERVICE, "--state", "stopped");
    LAB.waitFor("the volume's release", NODE1, () -> writers.attached() == 0);

    List<String> acknowledged = container.acknowledged();
    List<String> boots = new ArrayList<>();
    for (String record : acknowledged) {
      String id = record.split(" ", -1)[0];
      if (boots.isEmpty() || !boots.getLast().equals(id)) {
        boots.add(id);
      }
    }
    assertThat(boots).as("instances in turn").doesNotHaveDuplicates().hasSizeGreaterThan(ROUNDS);
    Set<String> stored = Set.copyOf(debugfs("cat /records").lines().toList());
    assertThat(acknowledged).as("lost records").filteredOn(one -> !stored.contains(one)).isEmpty();
    assertThat(container.foreignWrites()).isEmpty();
    writers.assertOneWriter();
    Command.of("e2fsck", "-fn", container.image().toString()).within(Duration.ofMinutes(1)).check();
    LAB.progress.say(
        "%d boots, %d acknowledged records, none lost"
            .formatted(boots.size(), acknowledged.size()));
  }

  private String debugfs(String request) {
    return Command.of("debugfs", "-c", "-R", request, container.image().toString()).check();
  }
}
