package org.quorate.fencing.ceph;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.quorate.fencing.storage.CephCommands;

class HostProbeTest {
  @Test
  void aHostAnswersWhetherOrNotItsDaemonAcceptsTheConnection() throws IOException {
    Endpoint endpoint;
    try (ServerSocket busy = new ServerSocket(0, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      endpoint = new Endpoint("127.0.0.1", busy.getLocalPort());
      assertThat(HostProbe.TCP.answering(List.of(endpoint))).containsExactly("127.0.0.1");
    }
    assertThat(HostProbe.TCP.answering(List.of(endpoint))).containsExactly("127.0.0.1");
  }

  @Test
  void ipv6AddressesAreReadAndAnOsdThatNeverRanHasNone() throws IOException {
    String daemon =
        """
        {"public_addrs":{"addrvec":[{"addr":"[fd00::2]:3300"},{"addr":"0.0.0.0:0"},{"addr":"-"}]}}\
        """;
    List<Endpoint> endpoints = Endpoint.of(CephCommands.parse("test", daemon));
    assertThat(endpoints).containsExactly(new Endpoint("[fd00::2]", 3300));
    assertThat(endpoints.getFirst().address().getAddress())
        .isEqualTo(InetAddress.ofLiteral("fd00::2"));
  }
}
