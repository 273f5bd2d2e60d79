package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.testing.Suite;

/** A guest that is added to HA while its node is cut off may still run there. */
@Tag(Suite.HA)
class UncoveredGuestLabTest {
  @RegisterExtension
  static final TestLab LAB = new TestLab("uncovered-state", 3, Duration.ofSeconds(150));

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final LabFencing FENCING = new LabFencing(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  @Test
  void itWaitsWhileItsNodeAnswersAndFailsOverAfterThePowerOff() throws IOException {
    LabNode host = GUEST.ensureRunning();
    LAB.run(host, "qm", "create", "220", "--memory", "16");
    LAB.run(host, "qm", "start", "220");
    String boot = GUEST.boot();
    FAULTS.awaitLinks();
    FAULTS.isolate(host);
    LabNode survivor = GUEST.awaitRestart(boot);

    var added = LAB.shell.command(survivor, "ha-manager", "add", "vm:220").run();

    assertThat(added.ok()).isTrue();
    assertThat(added.err()).contains("vm:220 may still be running there");
    awaitStatus(survivor, "vm:220 (" + host.name() + ", may still run on " + host.name());
    assertThat(LAB.run(survivor, "ha-manager", "why", "vm:220"))
        .contains("quorate fence off " + host.name() + " --force");
    assertThat(FENCING.proof(survivor, host)).isEqualTo("lease");

    LAB.cuts.add(List.of(host), List.of(Network.values()));

    LAB.waitFor(
        "the failover of VM 220",
        survivor,
        () ->
            LAB.run(survivor, "ha-manager", "status")
                .lines()
                .anyMatch(line ->
                    line.matches("service vm:220 .*, started\\)") && !line.contains(host.name())));
    assertThat(FENCING.proof(survivor, host)).isEqualTo("fence-agent");
  }

  private static void awaitStatus(LabNode node, String text) {
    LAB.waitFor(text, node, () -> LAB.run(node, "ha-manager", "status").contains(text));
  }
}
