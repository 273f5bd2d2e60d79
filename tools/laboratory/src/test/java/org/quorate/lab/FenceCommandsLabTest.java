package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.quorate.lab.plan.LabNode;
import org.quorate.testing.Suite;

/** {@code quorate fence} on real nodes, with Debian's agents and the lab's BMCs and PDUs. */
@Tag(Suite.HA)
class FenceCommandsLabTest {
  private static final Duration LIMIT = Duration.ofSeconds(150);
  private static final String FENCE_CFG = "/etc/pve/ha/fence.cfg";

  @RegisterExtension
  static final TestLab LAB = new TestLab("fence-state", 3, LIMIT).freshAfterFailure();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  @Test
  void aDrillCutsTheEmptyNodeAndBringsItBack() throws IOException {
    LabNode host = GUEST.ensureRunning();
    LabNode empty = FAULTS.others(host).getLast();
    assertThat(
            LAB.shell
                .command(empty, "quorate", "fence", "drill", host.name())
                .within(LIMIT)
                .run()
                .err())
        .contains("guests are running on it (100)");
    String report = LAB.run(host, "quorate", "fence", "drill", empty.name());
    LAB.progress.say(report + LAB.run(host, "quorate", "fence", "list"));
    assertThat(report).contains("was powered off by bmc", "left the cluster after", "powered on");
    FAULTS.awaitAllMembers();
    assertThat(LAB.run(host, "pvesh", "get", "/cluster/log", "--output-format", "json"))
        .contains("fence drill " + empty.name() + ": OK");
  }

  @Test
  void aFencedNodeIsPoweredOnAgain() throws IOException {
    LabNode host = GUEST.ensureRunning();
    LabNode other = FAULTS.others(host).getFirst();
    LAB.run(other, "quorate", "fence", "options", "--power-on", "1");
    String boot = GUEST.boot();
    FAULTS.disconnect(host);
    assertThat(GUEST.awaitRestart(boot)).isNotEqualTo(host);
    FAULTS.healLinks();
    FAULTS.awaitAllMembers();
    assertThat(LAB.run(other, "cat", "/etc/pve/ha/ledger/" + host.name() + ".json"))
        .contains("power-on");
    GUEST.assertNoForeignWrites();
    LAB.run(other, "quorate", "fence", "options", "--power-on", "0");
  }

  @Test
  void aTestNamesTheCipherThatTheBmcAccepts() {
    LabNode first = LAB.node("node1");
    String before = LAB.run(first, "cat", FENCE_CFG);
    write(first, before.replaceAll("(?m)^(?<line>device bmc2 .*cipher=\"?)3", "${line}17"));
    String report =
        LAB.shell.command(first, "quorate", "fence", "test", "node2").within(LIMIT).run().out();
    write(first, before);
    LAB.progress.say(report);
    assertThat(report).contains("bmc2: power unknown", "(unverified)", "cipher=3");
    LAB.run(first, "quorate", "fence", "test", "node2");
  }

  private static void write(LabNode node, String text) {
    var unused = LAB.shell.command(node, "tee", FENCE_CFG).reading(text).check();
  }
}
