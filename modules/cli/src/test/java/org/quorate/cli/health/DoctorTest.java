package org.quorate.cli.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.cli.training.CapturedSession;
import org.quorate.health.HealthAnswer;
import org.quorate.health.HealthAnswer.HealthCheckRow;
import org.quorate.health.HealthStatus;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.json.JsonData;
import picocli.CommandLine;

class DoctorTest {
  private static final HealthCheckRow PASSED = row("quorum", HealthStatus.OK, null, null);
  private static final HealthCheckRow UNUSED = row("ceph", HealthStatus.OK, true, null);

  @Test
  void aTerminalShowsOneLineForTheChecksThatPassed() {
    assertThat(doctor(true, List.of(PASSED, UNUSED)))
        .isEqualTo(
            """
            OK: 1 check passed

            Checks that passed: 1. Not in use: 1. 'quorate doctor --all' lists them.
            """);
  }

  @Test
  void aTerminalShowsWhatIsUnknownAndCountsWhatIsPartlyProtected() {
    HealthCheckRow unknown = row("clocks", HealthStatus.UNKNOWN, null, null);
    HealthCheckRow partial = row("backups", HealthStatus.OK, null, true);

    assertThat(doctor(true, List.of(PASSED, unknown, partial, UNUSED)))
        .contains("about clocks", "passed: 2 (1 with unprotected objects). Not in use: 1.")
        .doesNotContain("about quorum", "about backups", "about ceph");
  }

  @Test
  void aScriptAndTheOptionGetEveryRow() {
    String complete =
        """
        OK: 1 check passed

        CHECK          STATUS      AGE  RESULT
        quorum         OK          3 s  about quorum
        ceph           UNUSED      3 s  about ceph
        """;

    assertThat(doctor(false, List.of(PASSED, UNUSED))).isEqualTo(complete);
    assertThat(doctor(true, List.of(PASSED, UNUSED), "--all")).isEqualTo(complete);
  }

  @Test
  void whatIsUntestedIsNamedInTheFirstLine() {
    assertThat(doctor(true, List.of(PASSED, row("validation", HealthStatus.UNTESTED, null, null))))
        .contains(": 1 check passed; not tested: validation\n", "validation     UNTESTED");
  }

  private static HealthCheckRow row(
      String name, HealthStatus status, Boolean unused, Boolean partial) {
    return new HealthCheckRow(
        name, status, Message.of("test.about", "about {name}", name), 3, unused, partial);
  }

  private static String doctor(boolean terminal, List<HealthCheckRow> checks, String... words) {
    HealthStatus status =
        checks.stream().map(HealthCheckRow::status).reduce(HealthStatus.OK, HealthStatus::worse);
    Object answer = JsonData.of(new HealthAnswer(status, status.exitCode(), checks, List.of(), 0));
    CapturedSession session =
        new CapturedSession(new NodeName("node1"), List.of(), (_, _, _) -> answer) {
          @Override
          public boolean tty() {
            return terminal;
          }
        };
    assertThat(new CommandLine(HealthCommands.doctor("quorate", session)).execute(words))
        .isEqualTo(status.exitCode());
    return session.shown();
  }
}
