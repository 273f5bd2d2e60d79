package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.cluster.Witness;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** The commands of docs/start/two-nodes.md build a cluster that tolerates the loss of a host. */
@Tag(Suite.SITES)
class TwoNodesAndAWitnessTest {
  private static final Duration LIMIT = Duration.ofMinutes(4);

  @RegisterExtension static final TestLab LAB = new TestLab("two-nodes-state", 3, LIMIT);

  private static final LabNode NODE1 = LAB.node("node1");
  private static final LabNode NODE2 = LAB.node("node2");

  private static final Witness WITNESS = new Witness(LAB.paths, NODE1, LAB.node("node3"));

  /** The witness is the server of the disks, too. */
  private static final String DISKS =
      """
      truncate -s 64M /var/lib/lun1
      setsid tgtd -f -C 7 --iscsi portal=10.70.2.3:3260 </dev/null >/var/log/tgtd.log 2>&1 &
      until tgtadm -C 7 --lld iscsi --op new --mode target --tid 1 -T iqn.2026-01.example:store
      do sleep 0.2; done 2>/dev/null
      tgtadm -C 7 --lld iscsi --op new --mode logicalunit --tid 1 --lun 1 -b /var/lib/lun1
      tgtadm -C 7 --lld iscsi --op bind --mode target --tid 1 -I ALL
      """;

  @Test
  void theOtherHostGoesOnAndStartsTheLostOnesGuest() throws IOException {
    LAB.progress.step("node3 leaves and is the witness", () -> WITNESS.make(DISKS));
    TypedLines.type(LAB, "two-nodes.md", 9, WITNESS::paste);
    LAB.waitFor(
        "the witness's vote",
        NODE1,
        () -> LAB.run(NODE1, "pvecm", "status").matches("(?s).*Total votes: +3\\n.*"));
    LAB.waitFor(
        "the guest under HA",
        NODE1,
        () -> LAB.run(NODE1, "ha-manager", "status").contains("vm:200 (node2, started)"));
    new LabFaults(LAB).cutPower(NODE2);
    LAB.waitFor(
        "the guest on the other host",
        NODE1,
        () -> LAB.run(NODE1, "ha-manager", "status").contains("vm:200 (node1, started)"));
    assertThat(LAB.run(NODE1, "qm", "status", "200")).contains("running");
    assertThat(LAB.run(NODE1, "pvecm", "status")).contains("Quorate:          Yes");
  }
}
