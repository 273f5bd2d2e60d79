package org.quorate.cluster.acme.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.NodeTls;
import org.quorate.model.NodeName;
import org.quorate.testing.Patience;
import org.quorate.tree.Tree;

/** The proxy, the trust store and the limits, against servers that misbehave. */
class CaNetworkTest {
  private static final String JSON = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\n\r\n";

  private interface Peer {
    void serve(Socket client) throws Exception;
  }

  @TempDir private static Path etcPve;
  private static ClusterKeys keys;
  private static SSLContext tls;

  @BeforeAll
  static void certificates() throws IOException {
    NodeName name = new NodeName("ca");
    keys = new ClusterKeys(etcPve);
    keys.ensure(name, List.of("127.0.0.1"), Instant.now());
    tls = NodeTls.load(keys, name).serving();
  }

  @Test
  void theProxyGetsItsPassword() throws Exception {
    Peer proxy =
        client -> {
          String request = head(client);
          if (request.startsWith("CONNECT ") && request.contains("Basic YW5uYTpwQHNz")) {
            write(client, "HTTP/1.1 200 OK\r\n\r\n");
            respond(client, JSON + "{\"meta\":{\"externalAccountRequired\":true}}").close();
          } else {
            write(
                client,
                "HTTP/1.1 407 Login\r\n"
                    + "Proxy-Authenticate: Basic realm=\"a\"\r\n"
                    + "Connection: close\r\n"
                    + "Content-Length: 0\r\n\r\n");
          }
        };
    assertThat(
            ask(proxy, "anna:p%40ss", keys.caCertificate(), Patience.LIMIT)
                .externalAccountRequired())
        .isTrue();
    assertThatThrownBy(() -> ask(proxy, "anna:hunter2", keys.caCertificate(), Patience.LIMIT))
        .hasMessageContaining("407")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void anUnknownAuthorityIsRefused() throws IOException {
    NodeName other = new NodeName("other");
    keys.ensure(other, List.of(), Instant.now());
    assertThatThrownBy(() ->
            ask(
                client -> respond(client, JSON + "{}").close(),
                "",
                keys.certificate(other),
                Patience.LIMIT))
        .hasMessageContaining("update-ca-certificates");
  }

  @Test
  void aSilentSlowOrEndlessResponseIsGivenUp() {
    for (Peer stalled :
        List.<Peer>of(client -> client.getInputStream().readAllBytes(), endless(" "))) {
      assertThatThrownBy(() -> ask(stalled, "", keys.caCertificate(), Duration.ofSeconds(1)))
          .hasMessageContaining("timed out");
    }
    assertThatThrownBy(
            () -> ask(endless(" ".repeat(100_000)), "", keys.caCertificate(), Patience.LIMIT))
        .hasMessageContaining("256 KiB");
  }

  @Test
  void aServerThatIsNoCaIsNamed() {
    assertThatThrownBy(() ->
            ask(
                client -> respond(client, JSON + "<html>").close(),
                "",
                keys.caCertificate(),
                Patience.LIMIT))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("/dir failed");
  }

  private static Peer endless(String part) {
    return client -> {
      Socket secured = respond(client, JSON);
      while (true) {
        write(secured, part);
        Thread.sleep(20);
      }
    };
  }

  /** With a login, the peer is also the proxy. */
  private static AcmeMetadata ask(Peer peer, String login, Path trusted, Duration limit)
      throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Tree tree = new Tree(etcPve, Patience.LIMIT)) {
      Thread.ofVirtual()
          .start(() -> {
            while (!server.isClosed()) {
              try (Socket client = server.accept()) {
                peer.serve(client);
              } catch (Exception closed) {
                // The client has given up.
              }
            }
          });
      String address = "127.0.0.1:" + server.getLocalPort();
      tree.write(
          "datacenter.cfg", login.isEmpty() ? "" : "http_proxy: http://" + login + "@" + address);
      return new CaNetwork(tree, trusted, limit).client("https://" + address + "/dir").metadata();
    }
  }

  private static Socket respond(Socket client, String response) throws IOException {
    Socket secured = tls.getSocketFactory().createSocket(client, null, true);
    head(secured);
    write(secured, response);
    return secured;
  }

  private static String head(Socket client) throws IOException {
    return new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8))
        .lines()
        .takeWhile(line -> !line.isEmpty())
        .collect(Collectors.joining("\n"));
  }

  private static void write(Socket client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(UTF_8));
  }
}
