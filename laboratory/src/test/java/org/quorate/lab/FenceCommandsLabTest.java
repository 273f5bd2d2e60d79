package org.quorate.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.lab.cluster.FenceDevices;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.Command;
import org.quorate.lab.process.ProcessId;
import org.quorate.testing.Suite;
import tools.jackson.databind.JsonNode;

/** {@code quorate fence} as an administrator uses it, with the lab's BMCs and PDUs. */
@Tag(Suite.HA)
class FenceCommandsLabTest {
  private static final Duration LIMIT = Duration.ofSeconds(120);
  private static final String FENCE_CFG = "/etc/pve/ha/fence.cfg";

  @RegisterExtension
  static final TestLab LAB = new TestLab("fence-commands-state", 3, LIMIT).freshAfterFailure();

  private static final LabFaults FAULTS = new LabFaults(LAB);
  private static final LabFencing FENCING = new LabFencing(LAB);
  private static final HaGuest GUEST = new HaGuest(LAB);

  /** Runs the guest. */
  private LabNode host;

  /** Where the commands are typed. */
  private LabNode admin;

  /** Has no guest. */
  private LabNode empty;

  @BeforeEach
  void aGuestRuns() throws IOException {
    host = GUEST.ensureRunning();
    admin = FAULTS.others(host).getFirst();
    empty = FAULTS.others(host).getLast();
  }

  @Test
  void listStatusAndTestSwitchNothing() {
    List<Optional<ProcessId>> before = LAB.hosts();
    assertThat(column(json("list"), "state")).hasSize(9).containsOnly("verified");
    assertThat(column(json("status", host.name()), "power")).containsExactly("on", "on", "on");
    assertThat(column(json("test", host.name()), "passed")).containsExactly("1", "1", "1");
    assertThat(LAB.hosts()).isEqualTo(before);
  }

  @Test
  void testFindsAWrongPasswordAndAnOutletThatDoesNotExist() {
    LAB.discardAfterScenario();
    LAB.shell.command(admin, "tee", "/etc/pve/priv/fence/bmc").reading("mistyped").check();
    String wrongOutlet =
        LAB.run(admin, "cat", FENCE_CFG).replace("plug=" + empty.index(), "plug=33");
    LAB.shell.command(admin, "tee", FENCE_CFG).reading(wrongOutlet).check();
    Command.Finished test = fence("test", empty.name()).run();
    assertThat(test.code()).isEqualTo(1);
    assertThat(test.out()).contains("password", "check the outlet").doesNotContain("mistyped");
    assertThat(fence("off", empty.name()).run().ok()).isFalse();
    assertThat(LAB.shell.on(empty)).isTrue();
  }

  @Test
  void anEmptyNodeIsSwitchedOffAndOnAndPowerCycled() {
    fence("off", empty.name()).check();
    assertThat(LAB.shell.on(empty)).isFalse();
    assertThat(column(json("status", empty.name()), "power")).containsExactly("off", "on", "on");
    fence("on", empty.name()).check();
    FAULTS.awaitAllMembers();

    Optional<ProcessId> before = firstProcess(empty);
    fence("cycle", empty.name()).check();
    FAULTS.awaitAllMembers();
    assertThat(firstProcess(empty)).isNotEqualTo(before);
  }

  @Test
  void aNodeWithAGuestIsSwitchedOffOnlyByForce() {
    for (String command : List.of("off", "cycle", "drill")) {
      assertThat(fence(command, host.name()).run().err()).contains("guests run there (100)");
    }
    assertThat(fence("confirm", host.name(), "--yes").run().err()).contains("cluster member");
    assertThat(LAB.shell.on(host)).isTrue();

    String boot = GUEST.boot();
    fence("off", host.name(), "--force").check();
    assertThat(GUEST.awaitRestart(boot)).isNotEqualTo(host);
    GUEST.assertNoForeignWrites();
    fence("on", host.name()).check();
    FAULTS.awaitAllMembers();
  }

  @ParameterizedTest
  @CsvSource({"'', bmc", "--device=pdu-b, pdu-a", "--watchdog, timeout-seconds"})
  void aDrillResetsAnEmptyNodeAndReportsTheSeconds(String option, String reported) {
    Optional<ProcessId> before = firstProcess(empty);
    JsonNode drill =
        option.isEmpty() ? json("drill", empty.name()) : json("drill", empty.name(), option);
    assertThat(drill.toString()).contains(reported);
    assertThat(drill.path("left-seconds").asDouble(0)).isPositive();
    FAULTS.awaitAllMembers();
    assertThat(firstProcess(empty)).isNotEqualTo(before);
    assertThat(GUEST.host()).contains(host);
  }

  @Test
  void anOperatorsConfirmationRecoversTheGuestWithoutADevice() {
    LAB.discardAfterScenario();
    new FenceDevices(LAB.plan, LAB.paths).removeAll();
    // Otherwise the lease could be the proof on a busy machine.
    LAB.shell
        .command(admin, "tee", "/etc/pve/quorate.cfg")
        .reading("ha: profile=compatible\n")
        .check();
    String boot = GUEST.boot();
    FAULTS.unplug(host);
    assertThat(fence("confirm", host.name()).run().err()).contains("--yes");
    fence("confirm", host.name(), "--yes").check();
    assertThat(GUEST.awaitRestart(boot)).isNotEqualTo(host);
    assertThat(FENCING.proof(admin, host)).isEqualTo("operator");
    GUEST.assertNoForeignWrites();
  }

  @Test
  void aCrashedNodeIsPoweredOnAfterTheProof() {
    fence("options", "--power-on", "1").check();
    String boot = GUEST.boot();
    FAULTS.crash(host);
    LAB.waitFor("the node's boot", admin, () -> LAB.shell.on(host));
    FAULTS.awaitAllMembers();
    assertThat(GUEST.awaitRestart(boot)).isNotEqualTo(host);
    GUEST.assertNoForeignWrites();
    fence("options", "--power-on", "0").check();
  }

  private Command fence(String... words) {
    String[] argv =
        Stream.concat(Stream.of("quorate", "fence"), Stream.of(words)).toArray(String[]::new);
    return LAB.shell.command(admin, argv).within(LIMIT);
  }

  private JsonNode json(String... words) {
    String[] all =
        Stream.concat(Stream.of(words), Stream.of("--output-format", "json"))
            .toArray(String[]::new);
    return LabFencing.JSON.readTree(fence(all).check());
  }

  private static List<String> column(JsonNode rows, String name) {
    return rows.valueStream().map(row -> row.path(name).asString("")).toList();
  }

  private static Optional<ProcessId> firstProcess(LabNode node) {
    return LAB.hosts().get(node.index() - 1);
  }
}
