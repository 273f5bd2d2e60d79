package org.quorate.firewall.kernel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.quorate.firewall.kernel.BridgedGuests.HOST;
import static org.quorate.firewall.kernel.BridgedGuests.PATIENCE_MS;
import static org.quorate.firewall.kernel.BridgedGuests.address;
import static org.quorate.firewall.kernel.BridgedGuests.assertDropped;
import static org.quorate.firewall.kernel.BridgedGuests.assertPasses;
import static org.quorate.firewall.kernel.BridgedGuests.inside;
import static org.quorate.firewall.kernel.BridgedGuests.shell;
import static org.quorate.firewall.kernel.BridgedGuests.udp;

import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.quorate.firewall.log.FirewallLog;
import org.quorate.firewall.nft.SampleRules;
import org.quorate.firewall.node.NftKernel;
import org.quorate.firewall.required.ClusterNeeds;
import org.quorate.firewall.required.Need;
import org.quorate.firewall.required.TrafficTable;
import org.quorate.firewall.rules.NodeRules;
import org.quorate.linux.kernel.NetfilterMessage;
import org.quorate.linux.kernel.NetfilterSocket;
import org.quorate.model.io.ServerPorts;

/** Guest 100 fills a small connection table. Machine 101 is a node, a QDevice and a BMC. */
final class FullTableStory {
  private static final int IPCTNL_MSG_CT_DELETE = 0x102;

  /** Keeps the sockets open until the process ends. */
  private final List<AutoCloseable> open = new ArrayList<>();

  /** Then runs these {@link KernelScenario}s, which saves a boot. */
  void main(String[] scenarios) throws Exception {
    // Unanswered multicast would leave entries that the kernel can evict.
    Files.writeString(Path.of("/proc/sys/net/ipv4/igmp_link_local_mcast_reports"), "0");
    BridgedGuests.create();
    try (NftKernel kernel = new NftKernel(Path.of("/run"), new FirewallLog(Path.of("/run")))) {
      run(kernel, rules());
    }
    for (String name : scenarios) {
      System.out.println(name);
      new KernelRuleset(Path.of("/run/load.nft")).remove();
      shell("nft flush ruleset");
      KernelScenario.valueOf(name).run();
    }
  }

  private void run(NftKernel kernel, NodeRules rules) throws Exception {
    kernel.load(rules);
    ServerSocket witness = listen(101, 5403);
    ServerSocket api = listen(HOST, 8006);
    listen(101, 80);
    Socket early = connect(HOST, 101, 5403, PATIENCE_MS);
    Socket earlyPeer = witness.accept();
    assertThatThrownBy(
            () -> {
              for (int count = 0; count < 100; count++) {
                connect(100, 101, 80, 2000);
              }
            })
        .hasRootCauseInstanceOf(SocketTimeoutException.class);
    assertThatThrownBy(() -> connect(HOST, 101, 5403, 500))
        .hasRootCauseInstanceOf(SocketTimeoutException.class);

    assertThat(kernel.isIntact()).isFalse();
    kernel.load(rules);
    assertThat(kernel.isIntact()).isTrue();
    exchange(early, earlyPeer);
    exchange(connect(101, HOST, 8006, PATIENCE_MS), api.accept());
    Socket late = connect(HOST, 101, 5403, PATIENCE_MS);
    Socket latePeer = witness.accept();
    DatagramSocket agent = udp(HOST, 0);
    DatagramSocket bmc = udp(101, 623);
    assertDropped(bmc, agent, 1);
    assertPasses(agent, bmc, 1);
    assertPasses(bmc, agent, 1);

    try (NetfilterSocket socket = NetfilterSocket.open()) {
      socket.request(new NetfilterMessage(IPCTNL_MSG_CT_DELETE, 0, 0, 0, new byte[0]));
    }
    assertThat(kernel.isIntact()).isFalse();
    kernel.load(rules);
    assertThat(shell("nft list ruleset")).doesNotContain("udp_requests");
    exchange(latePeer, late);
  }

  private static NodeRules rules() {
    List<Need> needs = new ArrayList<>(ClusterNeeds.nodes(5413));
    needs.addAll(
        Need.to("servers", List.of(ServerPorts.tcp("peer", 5403), ServerPorts.udp("peer", 623))));
    NodeRules sample = SampleRules.of("[RULES]\nIN DROP\nOUT DROP", "");
    return new NodeRules(
        sample.host(),
        TrafficTable.of(
            needs, _ -> SampleRules.addresses("192.0.2.101", "2001:db8::101").included()),
        sample.guests(),
        sample.blacklist(),
        sample.logLimit());
  }

  private ServerSocket listen(int machine, int port) throws Exception {
    ServerSocket socket = inside(machine, () -> new ServerSocket(port, 200));
    open.add(socket);
    return socket;
  }

  private Socket connect(int from, int to, int port, int waitMs) throws Exception {
    return inside(
        from,
        () -> {
          Socket socket = new Socket();
          open.add(socket);
          socket.connect(address(to, port), waitMs);
          return socket;
        });
  }

  private static void exchange(Socket one, Socket other) throws Exception {
    one.setSoTimeout(PATIENCE_MS);
    other.setSoTimeout(PATIENCE_MS);
    one.getOutputStream().write(7);
    other.getOutputStream().write(other.getInputStream().read());
    assertThat(one.getInputStream().read()).isEqualTo(7);
  }
}
