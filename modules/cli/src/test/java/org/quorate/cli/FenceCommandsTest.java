package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.quorate.api.beside.BesideProxmoxVe;
import org.quorate.cli.beside.BesideCommands;

/** {@code quorate fence}: what is called, what is shown, and the exit codes. */
class FenceCommandsTest {
  private static final String NODE2 = "/cluster/ha/quorate/fencing/node2/";

  private static Terminal answering(Object answer) {
    return new Terminal(
        BesideProxmoxVe.ofThisHost(note -> {}).methods(), (verb, path, parameters) -> answer);
  }

  @Test
  void aFailedTestExitsWithOneInEveryFormat() {
    Terminal terminal =
        answering(
            List.of(
                Map.of(
                    "node", "node2", "switch", "bmc", "state", "lying", "power", "off", "seconds",
                    0.2, "passed", 0, "warning", "it lies")));
    assertThat(terminal.run("quorate", "fence", "test", "node2")).isEqualTo(1);
    assertThat(terminal.shown())
        .isEqualTo("node2 bmc: power off, answered in 0.2 s (lying)\nwarning: it lies\n");
    assertThat(terminal.run("quorate", "fence", "test", "node2", "--output-format", "json"))
        .isEqualTo(1);
    assertThat(terminal.shown()).contains("\"state\":\"lying\"");
  }

  @Test
  void aScriptConfirmsOnlyWithYes() {
    Terminal terminal = answering(Map.of("node", "node2"));
    assertThat(terminal.run("quorate", "fence", "confirm", "node2")).isNotZero();
    assertThat(terminal.complained()).contains("--yes");
    assertThat(terminal.called).isEmpty();
    assertThat(terminal.run("quorate", "fence", "confirm", "--yes", "node2")).isZero();
    assertThat(terminal.called).containsExactly("POST " + NODE2 + "confirm {}");
  }

  @Test
  void optionsBecomeParameters() {
    Terminal terminal = answering(Map.of());
    terminal.run("quorate", "fence", "off", "--force", "node2");
    terminal.run("quorate", "fence", "drill", "node2", "--device", "pdu");
    terminal.run("quorate", "fence", "drill", "node2", "--watchdog");
    terminal.run("quorate", "fence", "options", "node2", "--delay", "9");
    terminal.run("quorate", "fence", "list");
    assertThat(terminal.called)
        .containsExactly(
            "POST " + NODE2 + "off {force=1}",
            "POST " + NODE2 + "drill {device=pdu}",
            "POST " + NODE2 + "drill {watchdog=1}",
            "PUT /cluster/ha/quorate/fence-options {delay=9, node=node2}",
            "GET /cluster/ha/quorate/fencing {}");
  }

  @Test
  void aDrillReportsItsSecondsAlsoBesideProxmoxVe() {
    Terminal terminal =
        answering(
            Map.of(
                "node",
                "node2",
                "power",
                "on",
                "switches",
                List.of("bmc"),
                "off-seconds",
                0.4,
                "left-seconds",
                2.6));
    assertThat(
            Programs.run(BesideCommands.ofThisHost(), List.of("fence", "drill", "node2"), terminal))
        .isZero();
    assertThat(terminal.shown())
        .isEqualTo(
            """
            node2 was powered off by bmc, confirmed after 0.4 s
            node2 left the cluster after 2.6 s
            node2 was powered on by bmc
            """);
  }
}
