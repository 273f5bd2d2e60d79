package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.quorate.firewall.node.FirewallStatus;
import org.quorate.firewall.overview.ClusterFirewallStatus;
import org.quorate.firewall.overview.FirewallFinding;
import org.quorate.firewall.overview.NodeFirewallStatus;
import org.quorate.firewall.reachability.FirewallSimulation;
import org.quorate.firewall.rules.Direction;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.json.JsonData;

/** What {@code pve-firewall} calls and prints. */
class PveFirewallTest {
  private static final NodeName NODE = new NodeName("node1");

  private static Terminal answering(Object answer) {
    return new Terminal(List.of(), (_, _, _) -> JsonData.of(answer));
  }

  @Test
  void theStatusOfAWorkingFirewallIsOneLine() {
    Terminal terminal =
        answering(
            new NodeFirewallStatus(NODE, true, FirewallStatus.State.RUNNING, true, 2, List.of()));
    assertThat(terminal.run("pve-firewall", "restart")).isZero();
    assertThat(terminal.run("pve-firewall", "status")).isZero();
    assertThat(terminal.shown()).isEqualTo("Status: enabled/running\n");
  }

  @Test
  void pveshPrintsNodesAndProblemsAsRows() {
    FirewallFinding problem =
        new FirewallFinding(
            Optional.of("firewall/100.fw"), Optional.of(3), Message.verbatim("wrong"));
    Terminal terminal =
        answering(
            new ClusterFirewallStatus(
                true,
                false,
                List.of(
                    new NodeFirewallStatus(
                        NODE, true, FirewallStatus.State.RUNNING, true, 2, List.of(problem)))));
    assertThat(terminal.run("pvesh", "get", "/cluster/firewall/status", "--noborder")).isZero();
    assertThat(terminal.shown())
        .containsPattern("node1 +running")
        .containsPattern("100.fw +3 +node1 +wrong")
        .doesNotContain("{");
  }

  @Test
  void pveshListsRulesInTheirOrder() {
    Terminal terminal =
        answering(
            List.of(Map.of("pos", 0, "action", "DROP"), Map.of("pos", 1, "action", "ACCEPT")));
    assertThat(terminal.run("pvesh", "get", "/cluster/firewall/rules")).isZero();
    assertThat(terminal.shown()).containsSubsequence("DROP", "ACCEPT");
  }

  @Test
  void aStartSaysWhyItHasNoEffect() {
    FirewallFinding problem =
        new FirewallFinding(
            Optional.of("firewall/100.fw"), Optional.of(3), Message.verbatim("wrong"));
    Terminal terminal =
        answering(
            new NodeFirewallStatus(
                NODE, true, FirewallStatus.State.WAITING, false, 0, List.of(problem)));
    assertThat(terminal.run("pve-firewall", "start")).isZero();
    assertThat(terminal.called).startsWith("POST /nodes/node1/firewall/start {}");
    assertThat(terminal.shown())
        .isEqualTo(
            "Status: enabled/waiting (run 'pve-firewall enforce')\n"
                + "/etc/pve/firewall/100.fw, line 3: wrong\n");
  }

  @Test
  void aSimulationShowsTheDecidingFilterOrAll() {
    FirewallSimulation result =
        new FirewallSimulation(
            FirewallSimulation.Outcome.DROP,
            "10.0.0.1",
            "10.0.0.2",
            "tcp",
            Optional.of(1),
            Optional.of(22),
            List.of(
                step("ct200/net0", Direction.OUT, FirewallSimulation.Outcome.ACCEPT),
                step("vm100/net0", Direction.IN, FirewallSimulation.Outcome.DROP)),
            List.of(Message.verbatim("stopped")));
    Terminal terminal = answering(result);
    assertThat(terminal.run("pve-firewall", "simulate")).isZero();
    assertThat(terminal.shown())
        .isEqualTo(
            "Packet: tcp from 10.0.0.1 port 1 to 10.0.0.2 port 22\n"
                + "vm100/net0 IN: DROP (policy)\n"
                + "Note: stopped\n"
                + "ACTION: DROP\n");
    assertThat(terminal.run("pve-firewall", "simulate", "--verbose")).isZero();
    assertThat(terminal.shown()).contains("ct200/net0 OUT: ACCEPT");
    assertThat(terminal.called).containsOnly("GET /nodes/node1/firewall/simulate {}");
  }

  private static FirewallSimulation.FirewallSimulationStep step(
      String endpoint, Direction direction, FirewallSimulation.Outcome action) {
    return new FirewallSimulation.FirewallSimulationStep(
        endpoint,
        NODE,
        direction,
        action,
        Message.verbatim("policy"),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
