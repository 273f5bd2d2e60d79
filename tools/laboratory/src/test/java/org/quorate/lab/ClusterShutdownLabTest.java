package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** A UPS shuts all nodes down; the guest of node2 needs longer than its node's lease. */
@Tag(Suite.HA)
class ClusterShutdownLabTest {
  @RegisterExtension
  static final TestLab LAB =
      new TestLab("shutdown-state", 3, Duration.ofSeconds(150)).freshAfterFailure();

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final LabNode NODE3 = LAB.node("node3");
  private static final List<LabNode> ALL = List.of(NODE1, NODE2, NODE3);
  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final SlowGuest GUEST = new SlowGuest(LAB, NODE2, 20);

  @BeforeEach
  void theGuestRuns() {
    GUEST.ensureRunning();
  }

  private static void policy(String word) {
    var unused =
        LAB.shell
            .command(NODE2, "tee", "/etc/pve/datacenter.cfg")
            .reading("ha: shutdown_policy=" + word + "\n")
            .check();
  }

  /**
   * The guest's node is first, so that its guest has no reason to fail over. Unlike systemd, the
   * lab starts quorate-ha before quorate-api is ready, and HA would prefer a node where it is.
   */
  private static void powerReturns() {
    FAULTS.powerOn(NODE2);
    LAB.waitFor(
        "quorate-api on the guest's node",
        NODE2,
        () -> LAB.shell.command(NODE2, "test", "-S", "/run/quorate/api.sock").run().ok());
    List.of(NODE1, NODE3).forEach(FAULTS::powerOn);
    FAULTS.awaitAllMembers();
  }

  @Test
  void allNodesPowerOffAtOnceUnderThePolicyMigrate() {
    policy("migrate");
    GUEST.powerOff(List.of(NODE3, NODE1, NODE2));
    LAB.waitFor("an empty node to be off", NODE1, () -> !ALL.stream().allMatch(LAB.shell::on));
    assertThat(ALL).filteredOn(LAB.shell::on).hasSize(2).contains(NODE2);
    GUEST.awaitOff(ALL);
    powerReturns();
    GUEST.awaitRunning();
    GUEST.assertItHadItsTime();
  }

  @Test
  void theNodesPowerOffOneAfterTheOther() {
    policy("conditional");
    GUEST.powerOff(List.of(NODE1));
    GUEST.awaitOff(List.of(NODE1));
    GUEST.powerOff(List.of(NODE3));
    LAB.waitFor(
        "node3 to wait",
        NODE3,
        () ->
            LAB.run(NODE3, "tail", "-n", "20", "/var/log/quorate/quorate-ha.log")
                .contains("stays in the cluster until the guests of [node2]"));
    GUEST.powerOff(List.of(NODE2));
    GUEST.awaitOff(ALL);
    powerReturns();
    GUEST.awaitRunning();
    GUEST.assertItHadItsTime();
  }

  @Test
  void aDisarmedNodeWaitsForItsGuestAlone() {
    LAB.run(NODE1, "ha-manager", "crm-command", "disarm-ha", "freeze");
    LAB.waitFor(
        "HA to be disarmed",
        NODE2,
        () -> GUEST.says("\"disarmed\"", "cat", "/etc/pve/ha/manager_status"));
    GUEST.powerOff(List.of(NODE1, NODE3));
    GUEST.awaitOff(List.of(NODE1, NODE3));
    GUEST.powerOff(List.of(NODE2));
    GUEST.awaitOff(ALL);
    powerReturns();
    LAB.waitFor(
        "HA to take the command",
        NODE2,
        () -> LAB.shell.command(NODE2, "ha-manager", "crm-command", "arm-ha").run().ok());
    GUEST.awaitRunning();
    GUEST.assertItHadItsTime();
  }

  @Test
  @DiscardsLab("it leaves a guest that starts at boot")
  void oneCommandShutsDownAClusterThatLacksANode() {
    LAB.run(NODE1, "qm", "create", "401", "--memory", "16", "--onboot", "1");
    LAB.run(NODE1, "qm", "set", "401", "--startup", "order=2,down=2");
    LAB.run(NODE1, "qm", "start", "401");
    GUEST.powerOff(List.of(NODE3));
    GUEST.awaitOff(List.of(NODE3));

    assertThat(LAB.run(NODE1, "quorate", "cluster", "shutdown"))
        .containsSubsequence(
            "node 'node3' is offline",
            "VM 401 did not shut down within 2 s",
            "stage 2 of 2: VM 400",
            "VM 400 did not shut down within 20 s",
            "node 'node2' is powering off",
            "node 'node1' is powering off");
    GUEST.awaitOff(ALL);

    powerReturns();
    GUEST.awaitRunning();
    GUEST.assertTheLeaseHeld();
    LAB.waitFor(
        "the guest outside HA",
        NODE1,
        () -> LAB.shell.command(NODE1, "qm", "status", "401").run().out().contains("running"));
  }

  @Test
  void aDrillResetsAnEmptyNodeAndNoOther() {
    var before = LAB.hosts();
    var refused =
        LAB.shell.command(NODE1, "pvesh", "create", "/nodes/node2/quorate/watchdog-drill").run();
    assertThat(refused.ok()).isFalse();
    assertThat(LAB.run(NODE1, "pvesh", "create", "/nodes/node3/quorate/watchdog-drill"))
        .contains("/dev/watchdog", "10000");
    LAB.waitFor(
        "node3's reset",
        NODE3,
        () -> LAB.shell.on(NODE3) && !LAB.hosts().getLast().equals(before.getLast()));
    FAULTS.awaitAllMembers();
    assertThat(LAB.hosts().subList(0, 2)).isEqualTo(before.subList(0, 2));
  }
}
