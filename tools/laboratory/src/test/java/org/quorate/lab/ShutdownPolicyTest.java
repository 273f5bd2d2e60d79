package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.Waiting;
import org.quorate.testing.Suite;

/**
 * On a clean node shutdown the policy decides what happens to the guests; no watchdog or fence
 * device is needed.
 */
@Tag(Suite.HA)
class ShutdownPolicyTest {
  /** A guest has 60 s to shut down. */
  private static final Duration LIMIT = Duration.ofSeconds(150);

  @RegisterExtension
  static final TestLab LAB = new TestLab("policy-state", 3, LIMIT).freshAfterFailure();

  private static final String GUESTS_LOG = "/var/log/quorate/guests.log";
  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  /** The node that runs the HA guest when a scenario begins. */
  private LabNode host;

  @BeforeEach
  void anHaGuestRunsAndNoNodeIsInMaintenance() throws IOException {
    host = GUEST.ensureRunning();
    LAB.waitFor("no node in maintenance", host, () -> !status().contains("maintenance"));
  }

  /** The status that a quorate node reports; empty while it lacks quorum or its files. */
  private static String quorateStatus(LabNode node) {
    var answer = LAB.shell.command(node, "ha-manager", "status").within(LIMIT).run();
    return answer.ok() && answer.out().contains("quorum OK") ? answer.out() : "";
  }

  /** The status that any running, quorate node reports. */
  private static String status() {
    return new Waiting("the HA status of a quorate node", LAB.paths.nodes().toString(), LIMIT)
        .forValue(() ->
            LAB.plan.nodes().stream()
                .filter(LAB.shell::on)
                .map(ShutdownPolicyTest::quorateStatus)
                .filter(text -> !text.isEmpty())
                .findFirst());
  }

  private void policy(String word) {
    String line = "ha: shutdown_policy=" + word + "\n";
    String file = "/etc/pve/datacenter.cfg";
    var unused = LAB.shell.command(host, "tee", file).reading(line).check();
    for (LabNode node : LAB.plan.nodes()) {
      LAB.waitFor(
          "the policy on " + node.name(),
          node,
          () -> LAB.shell.command(node, "cat", file).run().out().equals(line));
    }
  }

  /** Shuts the node down cleanly; the command ends with the node. */
  private static void shutDown(LabNode node, String how) {
    var ended = LAB.shell.command(node, "systemctl", how).within(LIMIT).run();
    LAB.waitFor(node.name() + " to be off", node, () -> !LAB.shell.on(node));
  }

  private static void powerOn(LabNode node) {
    FAULTS.powerOn(node);
    FAULTS.awaitAllMembers();
  }

  /**
   * Waits for the guest's heartbeat on another node: a booting guest would ignore its power button.
   */
  private static void awaitGuestAwayFrom(LabNode node) {
    LAB.waitFor(
        "the guest away from " + node.name(),
        node,
        () -> GUEST.host().filter(now -> !now.equals(node)).isPresent());
    LAB.awaitBeats(LAB.guest(), node);
  }

  @Test
  void aRebootFreezesTheGuestUnderTheConditionalPolicyAndItComesBackWithItsNode() {
    policy("conditional");
    // Not under HA, and without an OS that would react to its power button.
    LAB.run(host, "qm", "create", "206", "--memory", "16", "--startup", "down=2");
    LAB.run(host, "qm", "set", "206", "--onboot", "1");
    LAB.run(host, "qm", "start", "206");
    LAB.run(host, "rm", "-f", GUESTS_LOG); // of earlier shutdowns
    shutDown(host, "reboot");
    assertThat(status())
        .contains("service vm:100 (" + host.name() + ", freeze)")
        .doesNotContain("fence-agent");
    assertThat(GUEST.host()).isEmpty();
    powerOn(host);
    GUEST.awaitStartedOn(host);
    assertThat(LAB.run(host, "cat", GUESTS_LOG))
        .contains(
            "VM 206: ACPI shutdown requested, timeout 2 s",
            "VM 206 did not shut down within 2 s: stopped by force")
        .as("VM 100 is left to HA, which may have stopped it before this list was made")
        .doesNotContain("VM 100: ACPI shutdown requested");
    LAB.waitFor(
        "the guest outside HA after the boot",
        host,
        () -> LAB.run(host, "qm", "status", "206").contains("running"));
    LAB.run(host, "qm", "stop", "206");
    LAB.run(host, "qm", "destroy", "206");
  }

  @Test
  void aPowerOffHandsTheGuestToAnotherNodeUnderTheConditionalPolicy() {
    policy("conditional");
    shutDown(host, "poweroff");
    awaitGuestAwayFrom(host);
    powerOn(host);
    GUEST.assertNoForeignWrites();
  }

  @Test
  void aNodeInMaintenanceLosesItsGuestsLiveAndGetsThemBack() {
    String boot = GUEST.boot();
    maintenance("enable");
    awaitGuestAwayFrom(host);
    LAB.waitFor(
        "the state", host, () -> status().contains("lrm " + host.name() + " (maintenance mode"));
    maintenance("disable");
    GUEST.awaitStartedOn(host);
    assertThat(GUEST.boot()).as("it never stopped").isEqualTo(boot);
  }

  private void maintenance(String verb) {
    LabNode other = FAULTS.others(host).getFirst();
    LAB.run(other, "ha-manager", "crm-command", "node-maintenance", verb, host.name());
  }

  @Test
  void underMigrateARebootEmptiesTheNodeFirstAndTheGuestNeverStops() {
    String boot = GUEST.boot();
    policy("migrate");
    shutDown(host, "reboot");
    awaitGuestAwayFrom(host);
    powerOn(host);
    GUEST.awaitStartedOn(host);
    assertThat(GUEST.boot()).as("it never stopped").isEqualTo(boot);
    GUEST.assertNoForeignWrites();
  }

  @Test
  void underFailoverAPowerOffHandsTheGuestToAnotherNode() {
    policy("failover");
    shutDown(host, "poweroff");
    assertThat(status()).doesNotContain("vm:100 (" + host.name() + ", freeze)");
    awaitGuestAwayFrom(host);
    assertThat(status()).doesNotContain("fence-agent");
    powerOn(host);
    GUEST.assertNoForeignWrites();
  }

  @Test
  void underFreezeAPowerOffKeepsTheGuestForItsNode() {
    policy("freeze");
    shutDown(host, "poweroff");
    assertThat(status()).contains("service vm:100 (" + host.name() + ", freeze)");
    powerOn(host);
    GUEST.awaitStartedOn(host);
  }
}
