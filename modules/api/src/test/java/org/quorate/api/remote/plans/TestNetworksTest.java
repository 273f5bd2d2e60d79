package org.quorate.api.remote.plans;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.quorate.guest.network.IsolatedBridges;
import org.quorate.guest.network.IsolatedClient;
import org.quorate.guest.network.IsolatedLinks;
import org.quorate.ha.readiness.Probe;
import org.quorate.ha.readiness.network.DirectProbe;
import org.quorate.linux.process.Program;
import org.quorate.model.NodeName;
import org.quorate.testing.Suite;
import org.quorate.tree.remote.Tunnel;

/**
 * A test's networks in the kernel. A "guest" is a web server in a network namespace on a bridge.
 */
@Tag(Suite.CONTAINERS)
class TestNetworksTest {
  private static final IsolatedBridges BRIDGES = new IsolatedBridges("abcd01234567");
  private static final InetAddress GUEST = InetAddress.ofLiteral("10.77.0.5");
  private static final String SERVER =
      """
      import http.server, socket
      class Handler(http.server.BaseHTTPRequestHandler):
          def do_GET(self):
              wrong = self.client_address[0].endswith('10.77.0.6') or self.path != '/up?a=b'
              self.send_response(500 if wrong else 200)
              self.end_headers()
      class Server(http.server.socketserver.TCPServer):
          address_family = socket.AF_INET6
      server = Server(('::', 8080), Handler)
      print(flush=True)
      server.serve_forever()
      """;

  private static final NodeName HERE = new NodeName("node1");
  private static final NodeName THERE = new NodeName("node2");

  private final List<Process> processes = new ArrayList<>();

  /** Replaced by a restart of the daemon. */
  private volatile IsolatedLinks links =
      new IsolatedLinks(
          HERE,
          _ -> {
            throw new IOException("no such method");
          });

  @AfterEach
  void remove() throws Exception {
    for (Process process : processes) {
      process.destroyForcibly().waitFor();
    }
    links.remove(BRIDGES);
    var unused =
        Program.run(List.of("ip", "link", "delete", "dev", "uplink"), Duration.ofMinutes(1));
  }

  private static Program.Result shell(String script) throws Exception {
    return Program.run(List.of("sh", "-ec", script), Duration.ofMinutes(1));
  }

  private static void run(String script) throws Exception {
    Program.Result result = shell(script);
    assertThat(result.exitCode()).as(result.errors()).isZero();
  }

  /** Starts a web server in a network namespace of its own; returns the prefix to enter it. */
  private String host(String port, String master) throws Exception {
    Process server =
        new ProcessBuilder("unshare", "--net", "python3", "-c", SERVER)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    processes.add(server);
    assertThat(server.getInputStream().read()).isEqualTo('\n');
    String inside = "nsenter --target " + server.pid() + " --net ";
    run(
        "ip link add name %s type veth peer name eth0 netns %d; ip link set dev %1$s %s up; %sip link set eth0 up"
            .formatted(port, server.pid(), master, inside));
    return inside;
  }

  private static void probe(int network, InetAddress server, String check) throws Exception {
    DirectProbe probe = new DirectProbe(Probe.parse(check));
    IsolatedClient.run(BRIDGES.bridge(network), server, Set.of(), () -> probe.require(server));
  }

  @Test
  void aCheckReachesTheCopyAndNeverTheGuestWithTheSameAddress() throws Exception {
    String production = host("uplink", "");
    run(
        "ip address add 10.77.0.1/24 dev uplink; "
            + production
            + "ip address add 10.77.0.5/24 dev eth0");
    links.create(BRIDGES, 2, List.of(HERE));
    new DirectProbe(Probe.parse("tcp:10.77.0.5:8080")).require(GUEST);
    assertThatThrownBy(() -> probe(0, GUEST, "tcp:10.77.0.5:8080")).isInstanceOf(IOException.class);

    String copy = host("copy", "master " + BRIDGES.bridge(0));
    run(
        copy
            + "ip address add 10.77.0.5/24 dev eth0; "
            + copy
            + "ip address add fd77::5/64 dev eth0 nodad");
    run(host("neighbor", "master " + BRIDGES.bridge(0)) + "ip address add 10.77.0.6/24 dev eth0");

    probe(0, GUEST, "http://10.77.0.5:8080/up?a=b"); // and not from the neighbor's address
    probe(0, InetAddress.ofLiteral("fd77::5"), "tcp:[fd77::5]:8080");
    assertThatThrownBy(() -> probe(0, GUEST, "http://10.77.0.5:8080/down"))
        .hasMessageContaining("HTTP status");
    assertThatThrownBy(() -> probe(1, GUEST, "tcp:10.77.0.5:8080")).isInstanceOf(IOException.class);
    try (ServerSocket node = new ServerSocket(0)) {
      assertThat(
              shell(
                      copy
                          + "python3 -c \"import socket; socket.create_connection(('10.77.0.1', %d), 1)\""
                              .formatted(node.getLocalPort()))
                  .errors())
          .containsAnyOf("timed out", "No route");
    }
    links.remove(BRIDGES);
    assertThat(shell("ip -brief link").output()).doesNotContain("qt", "qp");
  }

  /** Both nodes are in this namespace, so the other one's bridges have another group's names. */
  @Test
  void aNetworkSpansNodesOnlyThroughTheirTunnelsAndOutlastsARestart() throws Exception {
    IsolatedBridges remote = new IsolatedBridges("ef0101234567");
    List<NodeName> nodes = List.of(HERE, THERE);
    IsolatedLinks other = new IsolatedLinks(THERE, _ -> tunnel(() -> links, BRIDGES));
    links = new IsolatedLinks(HERE, _ -> tunnel(() -> other, remote));
    try {
      links.create(BRIDGES, 1, nodes);
      links.create(BRIDGES, 2, nodes);
      other.create(remote, 2, nodes);
      run(host("copy", "master " + remote.bridge(1)) + "ip address add 10.77.0.5/24 dev eth0");

      probe(1, GUEST, "tcp:10.77.0.5:8080");
      assertThatThrownBy(() -> probe(0, GUEST, "tcp:10.77.0.5:8080"))
          .isInstanceOf(IOException.class);
      assertThat(shell("ip link show type vxlan; ss -Hlun").output()).isEmpty();

      links.create(BRIDGES, 2, List.of(HERE)); // leaves the bridges without a link
      assertThatThrownBy(() -> probe(1, GUEST, "tcp:10.77.0.5:8080"))
          .isInstanceOf(IOException.class);
      links = new IsolatedLinks(HERE, _ -> tunnel(() -> other, remote));
      links.resume(BRIDGES, nodes);
      probe(1, GUEST, "tcp:10.77.0.5:8080");
    } finally {
      other.remove(remote);
    }
    assertThat(shell("ip -brief link").output()).doesNotContain("ef01");
  }

  @Test
  void aNodeWithoutTheTunnelIsRefused() throws Exception {
    assertThatThrownBy(() -> links.create(BRIDGES, 1, List.of(HERE, THERE)))
        .hasMessageContaining("node 'node2'");
    assertThat(shell("ip -brief link").output()).doesNotContain("qt", "qx");
  }

  @Test
  void aNetworkOnWhichTheHostWouldAnswerDoesNotComeUp() throws Exception {
    run("mount -o bind,ro /proc/sys/net /proc/sys/net");
    try {
      assertThatThrownBy(() -> links.create(BRIDGES, 1, List.of(HERE)))
          .hasMessageContaining("keeps guests from reaching the host");
    } finally {
      run("umount /proc/sys/net");
    }
    assertThat(shell("ip -brief link show up").output()).doesNotContain("qt");
  }

  /** A pipe to a node's current daemon, which changes the group in the tunnel's header. */
  private static Tunnel tunnel(Supplier<IsolatedLinks> node, IsolatedBridges theirs)
      throws IOException {
    Pipe pipe = Pipe.open();
    record End(InputStream input, OutputStream output) implements Tunnel {
      @Override
      public void close() throws IOException {
        output.close();
      }
    }
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try (DataInputStream in = new DataInputStream(Channels.newInputStream(pipe.source()))) {
            var group = in.readUTF();
            ByteArrayOutputStream header = new ByteArrayOutputStream();
            new DataOutputStream(header).writeUTF(theirs.group());
            new DataOutputStream(header).writeUTF(in.readUTF());
            while (true) {
              ByteArrayOutputStream one = new ByteArrayOutputStream();
              DataOutputStream out = new DataOutputStream(one);
              header.writeTo(out);
              out.writeByte(in.readByte());
              int length = in.readUnsignedShort();
              out.writeShort(length);
              out.write(in.readNBytes(length));
              node.get().serve(new End(new ByteArrayInputStream(one.toByteArray()), out));
            }
          } catch (IOException closed) {
            // The sender has ended.
          }
        });
    return new End(InputStream.nullInputStream(), Channels.newOutputStream(pipe.sink()));
  }
}
