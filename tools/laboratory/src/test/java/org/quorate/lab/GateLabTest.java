package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.demo.HeartbeatGuest;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** The one lab of the gate: replication of /etc/pve, live migration and failover on real nodes. */
@Tag(Suite.GATE)
class GateLabTest {
  private static final String FILE = "/etc/pve/datacenter.cfg";
  private static final String CONTENT = "keyboard: de\n";

  @RegisterExtension
  static final TestLab LAB =
      new TestLab("gate-state", 3, Duration.ofSeconds(90)).formedFromScratch();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  @Test
  void aFileIsReplicatedAndAGuestMigratesLiveAndFailsOver() throws IOException {
    LabNode reader = LAB.node("node3");
    // This reflects on every answer's type, and unit tests have more libraries than an
    // installation.
    assertThat(LAB.run(reader, "quorate", "api", "schema")).contains("/cluster/resources");

    var unused = LAB.shell.command(LAB.node("node1"), "tee", FILE).reading(CONTENT).check();
    LAB.waitFor(
        "the file on another node",
        reader,
        () -> LAB.shell.command(reader, "cat", FILE).run().out().equals(CONTENT));

    LabNode source = GUEST.ensureRunning();
    LabNode target = FAULTS.others(source).getFirst();
    String boot = GUEST.boot();
    LAB.run(source, "ha-manager", "migrate", HeartbeatGuest.SERVICE, target.name());
    GUEST.awaitStartedOn(target);
    LAB.waitFor("the end of the source's QEMU", source, () -> !GUEST.hasQemuOn(source));
    assertThat(GUEST.boot()).as("the boot id after a live migration").isEqualTo(boot);
    GUEST.assertNoForeignWrites();

    FAULTS.powerOff(target);
    assertThat(GUEST.awaitRestart(boot)).as("the guest's node").isNotEqualTo(target);
    GUEST.assertNoForeignWrites();
  }
}
