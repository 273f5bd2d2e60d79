package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.cluster.Witness;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.plan.Network;
import org.quorate.testing.Suite;

/** Two nodes and a witness go through a power failure, and then lose a node permanently. */
@Tag(Suite.WITNESS)
class WitnessChangesLabTest {
  @RegisterExtension
  static final TestLab LAB = new TestLab("witness-state", 3, Duration.ofSeconds(150));

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");
  private static final LabNode HOST = LAB.node("node3");
  private static final Witness WITNESS = new Witness(LAB.paths, NODE1, HOST);
  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final SlowGuest GUEST = new SlowGuest(LAB, NODE1, 20);

  @Test
  void theGuestOutlivesEveryChangeOfTheVotes() {
    WITNESS.make("");
    WITNESS.setUp(Network.LINK0);
    awaitStatus("Total votes:      3");
    GUEST.ensureRunning();

    theClusterLogTellsOfTheWitness();
    bothNodesPowerOffAndTheWitnessWithThem();
    theDeadNodeIsRemovedBeforeTheWitness();
  }

  private static void theClusterLogTellsOfTheWitness() {
    LAB.run(HOST, "systemctl", "stop", "corosync-qnetd");
    awaitLog("10.70.0.3 does not vote for node node1");
    LAB.run(HOST, "systemctl", "start", "corosync-qnetd");
    awaitLog("10.70.0.3 votes for node node1 again");
  }

  private static void bothNodesPowerOffAndTheWitnessWithThem() {
    GUEST.powerOff(List.of(NODE1, NODE2));
    LAB.run(HOST, "systemctl", "stop", "corosync-qnetd");
    GUEST.awaitOff(List.of(NODE1, NODE2));
    LAB.run(HOST, "systemctl", "start", "corosync-qnetd");
    List.of(NODE1, NODE2).forEach(FAULTS::powerOn);
    GUEST.awaitRunning();
    GUEST.assertItHadItsTime();
    awaitStatus("Total votes:      3");
  }

  private static void theDeadNodeIsRemovedBeforeTheWitness() {
    String qemu = qemu();
    GUEST.powerOff(List.of(NODE2));
    GUEST.awaitOff(List.of(NODE2));
    awaitStatus("Total votes:      2");
    assertThat(LAB.run(NODE1, "sh", "-c", "! pvecm qdevice remove 2>&1"))
        .contains("1 of the 2 votes", "pvecm delnode node2");
    assertThat(LAB.run(NODE1, "sh", "-c", "! pvecm expected 9 2>&1"))
        .contains("cannot set the expected votes to 9");

    var removed =
        LAB.shell.command(NODE1, "pvecm", "delnode", "node2").within(Duration.ofMinutes(3)).check();
    LAB.run(NODE1, "pvecm", "qdevice", "remove");
    LAB.waitFor(
        "the quorum device to stop",
        NODE1,
        () -> GUEST.says("inactive", "systemctl", "is-active", "corosync-qdevice"));
    awaitStatus("Expected votes:   1");
    assertThat(LAB.run(NODE1, "pvecm", "status")).contains("Quorate:          Yes");
    LAB.waitFor(
        "/etc/pve to take changes",
        NODE1,
        () -> LAB.shell.command(NODE1, "touch", "/etc/pve/written").run().ok());
    assertThat(qemu()).isEqualTo(qemu);
  }

  private static String qemu() {
    return LAB.unbrokenRun(NODE1, Integer.parseInt(SlowGuest.VMID));
  }

  private static void awaitStatus(String line) {
    LAB.waitFor(line, NODE1, () -> GUEST.says(line, "pvecm", "status"));
  }

  private static void awaitLog(String text) {
    LAB.waitFor(
        text,
        NODE1,
        () -> GUEST.says(text, "pvesh", "get", "/cluster/log", "--output-format", "json"));
  }
}
