package org.quorate.api.firewall;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.api.Verb.DELETE;
import static org.quorate.api.Verb.GET;
import static org.quorate.api.Verb.POST;
import static org.quorate.api.Verb.PUT;
import static org.quorate.api.firewall.FirewallNode.CLUSTER;
import static org.quorate.api.firewall.FirewallNode.CLUSTER_FILE;
import static org.quorate.api.firewall.FirewallNode.HOST;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.api.Caller;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.MethodTable;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.bulk.BatchMethods;
import org.quorate.api.rest.TestNode;
import org.quorate.firewall.lockout.ClientConnection;
import org.quorate.firewall.required.ClusterNeeds;
import org.quorate.firewall.required.TrafficTable;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.Direction;

/** A change that would block its caller is refused unless it is forced. */
class LockoutTest {
  private static final String ENABLED = "[OPTIONS]\nenable: 1\n";
  private static final String REMOTE = "198.51.100.7 40000 10.0.0.1 8006";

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

  private void connect(String connection) {
    node.caller =
        Caller.LOCAL_ROOT.over(Optional.of(ClientConnection.ofSsh(connection).orElseThrow()));
  }

  @Test
  void aRemoteAdministratorMustBeAcceptedBeforeTheFirewallIsEnabled() throws IOException {
    connect(REMOTE);
    assertThat(node.refusal(PUT, CLUSTER + "/options", "enable=1"))
        .contains(
            "198.51.100.7 to port 8006 of node node1 on vmbr0",
            "policy_in is not set and defaults to DROP",
            "force=1");
    assertThat(node.read(CLUSTER_FILE)).isEmpty();

    node.call(POST, CLUSTER + "/aliases", "name=me", "cidr=198.51.100.7");
    node.call(POST, CLUSTER + "/ipset", "name=management");
    node.call(POST, CLUSTER + "/ipset/management", "cidr=me");
    node.call(PUT, CLUSTER + "/options", "enable=1");

    assertThat(node.refusal(PUT, CLUSTER + "/aliases/me", "cidr=198.51.100.8"))
        .contains("would block");
    assertThat(node.refusal(POST, CLUSTER + "/ipset", "name=other", "rename=management"))
        .contains("would block");
    assertThat(node.refusal(DELETE, CLUSTER + "/ipset/management", "force=1"))
        .contains("force-lockout=1");
    node.call(DELETE, CLUSTER + "/ipset/management/me", "force=1");
    // A caller who is blocked already may go on, over the open connection.
    node.call(DELETE, CLUSTER + "/aliases/me");
  }

  @ParameterizedTest
  @CsvSource({
    "10.0.0.9 40000 10.0.0.1 22, macro=SSH, true",
    "10.0.0.9 40000 10.0.0.1 8006, macro=SSH, false",
    "10.0.0.9 40000 10.0.0.1 22, iface=eth1, false",
    "10.1.0.9 40000 10.1.0.1 22, iface=eth1, true",
    "10.1.0.9 40000 10.0.0.1 22, iface=eth1, true",
    "198.51.100.7 40000 10.9.0.1 22, iface=eth1, true",
    "fd00::9%vmbr0 40000 fd00::1 22, source=fd00::/64, true",
    "127.0.0.1 40000 127.0.0.1 8006, comment=through a tunnel, false",
    "10.0.0.2 40000 10.0.0.1 8006, comment=forwarded by node2, false",
    "10.0.0.9 40000 10.0.0.77 22, comment=the session of another host, false"
  })
  void onlyTheCallersOwnConnectionCounts(String connection, String condition, boolean refused)
      throws IOException {
    node.write(CLUSTER_FILE, ENABLED + "policy_in: ACCEPT\n");
    connect(connection);
    String[] rule = {"type=in", "action=DROP", "enable=1", condition};
    if (refused) {
      assertThat(node.refusal(POST, HOST + "/rules", rule))
          .contains("nodes/node1/host.fw, line 3: IN ");
    } else {
      node.call(POST, HOST + "/rules", rule);
    }
    assertThat(node.get(HOST + "/rules")).hasSize(refused ? 0 : 1);
  }

  @Test
  void ipv6NeedsNeighborDiscovery() throws IOException {
    node.write(CLUSTER_FILE, ENABLED + "[RULES]\nIN SSH(ACCEPT)\n");
    connect("fd00::9 40000 fd00::1 22");
    assertThat(node.refusal(PUT, HOST + "/options", "ndp=0")).contains("would block");
  }

  @Test
  void aRepairThatActivatesABlockingRuleIsRefused() throws IOException {
    node.write(CLUSTER_FILE, ENABLED + "[RULES]\nnonsense\nIN DROP\n");
    connect(REMOTE);
    assertThat(node.refusal(DELETE, CLUSTER + "/rules/0")).contains("line 4: IN DROP");
  }

  @Test
  void aStopNeedsNoQuorumAndMovesTheGuardToTheStart() {
    connect(REMOTE);
    node.quorate = false;
    node.call(POST, HOST + "/stop");
    node.quorate = true;
    node.call(PUT, CLUSTER + "/options", "enable=1");
    assertThat(node.refusal(POST, HOST + "/start")).contains("would block");
    assertThat(node.refusal(POST, HOST + "/restart")).contains("would block");
    assertThat(node.get(HOST + "/status").path("state").asString()).isEqualTo("stopped");
  }

  @Test
  void enforcementIsGuarded() throws IOException {
    node.write("firewall/awaiting-enforce", "");
    node.write(CLUSTER_FILE, ENABLED);
    connect(REMOTE);
    assertThat(node.refusal(POST, CLUSTER + "/enforce")).contains("would block");
    assertThat(node.get(CLUSTER + "/status").path("awaits-enforcement").asInt()).isOne();
    assertThat(node.call(POST, CLUSTER + "/enforce", "force=1").path("changed").asInt()).isOne();
    assertThat(node.call(POST, CLUSTER + "/enforce").path("changed").asInt()).isZero();
  }

  @Test
  void aCallInABatchHasTheHttpsConnectionOfItsRequest() throws IOException {
    MethodSet echo =
        () ->
            List.of(
                new Method(
                    GET,
                    "/nodes/{node}/port",
                    "Test.",
                    Parameters.none(),
                    Permission.rootOnly(),
                    call -> call.connection().orElseThrow().server().toString()));
    try (TestNode server =
        new TestNode(
            "node1",
            directory.resolve("https"),
            directory.resolve("tasks"),
            new BatchMethods(() -> new MethodTable(List.of(echo))))) {
      server.peers.put(server.name, server.address());
      Request batch =
          new Request(
              POST,
              "/nodes/node1/execute",
              Map.of("commands", "[{\"method\":\"GET\",\"path\":\"port\"}]"),
              Caller.LOCAL_ROOT);
      assertThat(String.valueOf(server.others.ask(server.name, batch)))
          .contains("/127.0.0.1:" + server.port());
    }
  }

  @Test
  void theExceptionOfAJoinTokenDoesNotCount() throws IOException {
    node.exceptions =
        TrafficTable.of(
            ClusterNeeds.joiningNode(Direction.IN),
            _ -> AddressRange.parse("10.0.0.0/24").stream().toList());
    node.write(CLUSTER_FILE, ENABLED);
    connect("10.0.0.9 40000 10.0.0.1 8006");

    assertThat(node.refusal(POST, HOST + "/rules", "type=in", "action=DROP", "enable=1"))
        .contains("would block");
  }

  @Test
  void aHostThatIsAboutToBeFilteredIsGuarded() throws IOException {
    node.write("nodes/node1/host.fw", "[OPTIONS]\nenable: 0\n");
    node.write(CLUSTER_FILE, ENABLED);
    node.call(POST, HOST + "/restart");
    connect("10.0.0.9 40000 10.0.0.1 8006");
    node.call(PUT, HOST + "/options", "delete=enable");

    assertThat(node.refusal(POST, CLUSTER + "/rules", "type=in", "action=DROP", "enable=1"))
        .contains("would block");
  }
}
