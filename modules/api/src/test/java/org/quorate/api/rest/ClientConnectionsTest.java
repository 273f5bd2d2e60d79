package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Idle connections from one address do not lock out other addresses. */
class ClientConnectionsTest {
  @TempDir private Path directory;

  @Test
  void oneAddressCannotTakeAllConnections() throws IOException {
    InetAddress server = InetAddress.getLoopbackAddress();
    InetAddress greedy = InetAddress.getByName("127.0.0.2");
    List<Socket> idle = new ArrayList<>();
    try (TestNode node = new TestNode("node1", directory.resolve("pve"), directory)) {
      for (int i = 0; i < RestServer.MAX_CONNECTIONS + 50; i++) {
        idle.add(new Socket(server, node.port(), greedy, 0));
      }
      assertThat(node.client().get("/api2/json/access/domains").status()).isEqualTo(200);
    } finally {
      for (Socket socket : idle) {
        socket.close();
      }
    }
  }

  @Test
  void closedConnectionsNoLongerCount() throws IOException {
    try (TestNode node = new TestNode("node1", directory.resolve("pve"), directory)) {
      for (int i = 0; i < RestServer.MAX_CONNECTIONS + 50; i++) {
        new Socket(InetAddress.getLoopbackAddress(), node.port()).close();
      }
      await()
          .atMost(Duration.ofSeconds(60))
          .ignoreExceptions()
          .until(() -> node.client().get("/api2/json/access/domains").status() == 200);
    }
  }

  @Test
  void theAddressesOfAnIpv6NetworkCountTogether() {
    ClientConnections connections = new ClientConnections();
    for (int i = 0; i < RestServer.MAX_CONNECTIONS / 2; i++) {
      assertThat(connections.admit(from("2001:db8:0:1::" + Integer.toHexString(i)), new Socket()))
          .isTrue();
    }
    assertThat(connections.admit(from("2001:db8:0:1:ffff::1"), new Socket())).isFalse();
    assertThat(connections.admit(from("2001:db8:0:2::1"), new Socket())).isTrue();
  }

  /** An unconnected socket that names a peer. */
  private static Socket from(String address) {
    return new Socket() {
      @Override
      public InetAddress getInetAddress() {
        return InetAddress.ofLiteral(address);
      }
    };
  }

  @Test
  void addressesInTheNodesOwnNetworksCountAlone() {
    ClientNetworks networks =
        new ClientNetworks(() -> List.of(InetAddress.ofLiteral("2001:db8::1")));
    assertThat(List.of("2001:db8::2", "2001:db8::3", "::1", "::2", "192.0.2.1", "192.0.2.2"))
        .map(address -> networks.client(InetAddress.ofLiteral(address)))
        .doesNotHaveDuplicates();
  }
}
