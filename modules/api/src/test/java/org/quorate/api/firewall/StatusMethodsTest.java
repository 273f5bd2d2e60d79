package org.quorate.api.firewall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.api.Verb.GET;
import static org.quorate.api.Verb.POST;
import static org.quorate.api.firewall.FirewallNode.CLUSTER;
import static org.quorate.api.firewall.FirewallNode.CLUSTER_FILE;
import static org.quorate.api.firewall.FirewallNode.HOST;
import static org.quorate.api.firewall.FirewallNode.VM;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Simulation, status and log, and what they show to a tenant. */
class StatusMethodsTest {
  private static final String SIMULATE = HOST + "/simulate";

  @TempDir private Path directory;
  private FirewallNode node;

  @BeforeEach
  void start() throws IOException {
    node = new FirewallNode(directory);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void enable() throws IOException {
    node.write(
        "firewall/100.fw",
        "[OPTIONS]\nenable: 1\n[RULES]\nIN SSH(ACCEPT) -source 10.0.0.200\nGROUP web\n");
    node.write("firewall/200.fw", "[OPTIONS]\nenable: 1\n[RULES]\nOUT SMTP(DROP)\n");
    node.write(
        "nodes/node1/host.fw",
        "[OPTIONS]\nnftables: 1\n[RULES]\nIN Ping(REJECT) -i eth1\nFORWARD DROP\n");
    node.write(CLUSTER_FILE, "[OPTIONS]\nenable: 1\n[group web]\nIN HTTP(ACCEPT) # confidential\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          from=ct200 to=vm100 dport=ssh   | ACCEPT | vm100/net0 | firewall/100.fw, line 4
          to=vm100 dport=22               | DROP   | vm100/net0 | policy
          to=vm100/net1 dport=22          | ACCEPT | vm100/net1 | not filtered
          to=vm100 dport=80 source=fd::1  | ACCEPT | vm100/net0 | firewall/cluster.fw, line 4
          from=ct200 to=vm100 dport=25    | DROP   | ct200/net0 | firewall/200.fw, line 4
          from=ct200 dport=8006           | ACCEPT | host/node1 | management
          dport=8006                      | DROP   | host/node1 | policy
          from=host/node2 dport=8006      | ACCEPT | host/node1 | the cluster requires
          from=host                       | ACCEPT | host/node1 | loopback
          source=10.1.0.9 protocol=icmp   | REJECT | host/node1 | host.fw, line 4
          from=outside/eth1 protocol=icmp | REJECT | host/node1 | host.fw, line 4
          from=vmbr0/eth0 protocol=icmp   | DROP   | host/node1 | policy
          via=host to=outside             | DROP   | host/node1 | host.fw, line 5
          """)
  void theLastStepDecides(String question, String action, String endpoint, String reason)
      throws IOException {
    enable();
    JsonNode answer = node.get(SIMULATE, question.split(" "));
    JsonNode last = answer.path("steps").valueStream().toList().getLast();
    assertThat(answer.path("action").asString()).isEqualTo(action);
    assertThat(last.path("endpoint").asString()).isEqualTo(endpoint);
    assertThat(last.path("reason").asString()).contains(reason);
  }

  @ParameterizedTest
  @CsvSource({
    "to=vm1, not an endpoint",
    "to=ct100, CT 100 does not exist",
    "to=host/node9, node9",
    "to=vm100/net7, no network device net7",
    "source=10.0.0.0/8, single IP address",
    "source=::1 dest=10.0.0.1, one IP version",
    "protocol=gre dport=1, does not apply",
    "dport=70000, valid number",
    "via=vm100, only a node"
  })
  void aBadQuestionIsRefused(String question, String reason) {
    assertThat(node.refusal(GET, SIMULATE, question.split(" "))).contains(reason);
  }

  @Test
  void theNotesSayWhyRulesAreNotInEffect() throws IOException {
    assertThat(node.get(SIMULATE).path("notes").toString())
        .contains("is disabled", "203.0.113.1 is assumed");
    node.call(POST, HOST + "/stop");
    enable();
    node.write("firewall/200.fw", "[RULES]\nnonsense\n");
    assertThat(node.get(SIMULATE, "from=ct200").path("notes").toString())
        .contains("pve-firewall start", "may not be in effect on node2", "200.fw is invalid");
    assertThat(node.get(CLUSTER + "/status").path("nodes").findValuesAsString("state"))
        .containsExactly("stopped", "unknown");
    assertThat(node.get(HOST + "/compile").path("ruleset").asString()).contains("tap100i0");
    assertThat(node.get(HOST + "/localnet").toString()).contains("10.0.0.0/24", "tcp 8006");
  }

  @Test
  void aGuestsStatusNamesADeviceThatBypassesItsRules() throws IOException {
    node.write("nodes/node1/qemu-server/100.conf", "net0: e1000,firewall=on\n");
    enable();
    assertThat(node.get(VM + "/status").toString())
        .contains("net0 of guest 100 is not filtered", "\"bypassed\":1");
  }

  @Test
  void aTenantSeesOnlyTheLinesOfTheGuest() throws IOException {
    enable();
    node.caller = FirewallNode.TENANT;
    assertThat(node.get(SIMULATE, "to=vm100", "dport=80").toString())
        .contains("ACCEPT")
        .doesNotContain("confidential", "HTTP");
    assertThat(
            node.get(SIMULATE, "to=vm100", "dport=22", "source=10.0.0.200")
                .at("/steps/0/line")
                .asInt())
        .isEqualTo(4);
    assertThat(node.refusal(GET, SIMULATE, "from=ct200", "to=vm100")).startsWith("403");
    assertThat(node.refusal(GET, SIMULATE, "from=vm100")).startsWith("403");

    node.write(CLUSTER_FILE, "[RULES]\nIN DROP -source confidential\n");
    assertThat(node.get(VM + "/status").toString())
        .contains("cluster.fw has a problem", "'web'", "{\"name\":\"net1\",\"firewall\":0}")
        .doesNotContain("confidential");
  }

  @Test
  void aGuestsLogHasOnlyItsLines() throws IOException {
    String line = " 6 chain 02/Jan/2027:10:00:00 +0000 DROP: SRC=192.0.2.1";
    Files.write(
        directory.resolve("pve-firewall.log"), List.of("0" + line, "100" + line, "1000" + line));
    assertThat(node.column(VM + "/log", "t")).containsExactly("100" + line);
    assertThat(node.column(HOST + "/log", "n", "start=-2")).containsExactly("2", "3");
    assertThat(node.get(HOST + "/log", "until=1000")).isEmpty();
  }
}
