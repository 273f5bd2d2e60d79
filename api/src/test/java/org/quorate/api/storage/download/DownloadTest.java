package org.quorate.api.storage.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.model.InvalidInput;
import org.quorate.model.tls.UnprovenTls;
import org.quorate.storage.process.Program;

/** What is fetched from a web server, here one of the test's own, and where nobody is asked. */
class DownloadTest {
  private HttpServer server;
  private URI home;

  /**
   * Request lines with their Host and Proxy-Authorization, as {@link #scripted} servers got them.
   */
  private final List<String> requests = new CopyOnWriteArrayList<>();

  private static final ForbiddenAddresses NODE =
      new ForbiddenAddresses(
          Set.of(InetAddress.ofLiteral("10.0.0.2"), InetAddress.ofLiteral("fd00::2")));

  @BeforeEach
  void aServer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    home = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    server.createContext(
        "/",
        exchange -> {
          byte[] text = "an image".getBytes(StandardCharsets.UTF_8);
          boolean moved = exchange.getRequestURI().getPath().equals("/old.iso");
          exchange.getResponseHeaders().add("Location", "/new.iso");
          exchange.sendResponseHeaders(moved ? 302 : 200, text.length);
          exchange.getResponseBody().write(text);
          exchange.close();
        });
    server.start();
  }

  @AfterEach
  void noServer() {
    server.stop(0);
  }

  @Test
  void aFileIsFoundWhereItMovedTo() throws Exception {
    Download.File file = download("").open("GET", home.resolve("/old.iso"));
    assertThat(file.uri()).isEqualTo(home.resolve("/new.iso"));
    assertThat(file.length()).isEqualTo(8);
    assertThat(file.content()).hasContent("an image");
  }

  /** Every name leads to this machine's loopback address, which is allowed. */
  private static Download download(String datacenter) {
    return download(true, datacenter);
  }

  private static Download download(boolean verified, String datacenter) {
    return new Download(
        verified,
        HttpProxy.of(datacenter),
        host -> new InetAddress[] {InetAddress.getLoopbackAddress()},
        address -> Optional.empty());
  }

  /** A server on loopback that sends one response, and returns its port. */
  private int scripted(String response) throws IOException {
    return scripted(response, client -> {});
  }

  private interface Then {
    void with(Socket client) throws Exception;
  }

  private int scripted(String response, Then then) throws IOException {
    ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    listening.setSoTimeout(30_000);
    Thread.ofVirtual()
        .start(
            () -> {
              try (listening;
                  Socket client = listening.accept()) {
                answer(client, response);
                then.with(client);
              } catch (Exception left) {
                // The client's side of it is what the test asserts.
              }
            });
    return listening.getLocalPort();
  }

  private void answer(Socket client, String response) throws IOException {
    var in =
        new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
    in.lines()
        .takeWhile(line -> !line.isEmpty())
        .filter(line -> line.matches(".* HTTP/1.1|(Host|Proxy-Authorization): .*"))
        .forEach(requests::add);
    client.getOutputStream().write(response.getBytes(StandardCharsets.UTF_8));
  }

  private String get(String response) throws IOException {
    URI uri = URI.create("http://127.0.0.1:" + scripted(response));
    try (InputStream in = download("").open("GET", uri).content()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void eachRedirectIsCheckedBeforeItIsFollowed() {
    for (int refused = 1; refused <= 2; refused++) {
      int last = refused;
      AtomicInteger checks = new AtomicInteger();
      Download wary =
          new Download(
              true,
              Optional.empty(),
              InetAddress::getAllByName,
              address -> Optional.of("not you").filter(why -> checks.incrementAndGet() == last));
      assertThatThrownBy(() -> wary.open("GET", home.resolve("/old.iso")))
          .isInstanceOf(InvalidInput.class)
          .hasMessage("not you");
    }
  }

  @Test
  void theConnectionGoesToTheAddressThatWasChecked() throws IOException {
    int port = scripted("HTTP/1.1 200 OK\r\n\r\nimage");
    // No resolver but the test's knows this name.
    URI uri = URI.create("http://mirror.invalid:" + port + "/a?b=c");
    assertThat(download("").open("GET", uri).content()).hasContent("image");
    assertThat(requests).containsExactly("GET /a?b=c HTTP/1.1", "Host: mirror.invalid:" + port);
  }

  @Test
  void aBodyIsCompleteOrAnError() throws IOException {
    String chunked =
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2;x\r\nan\r\n6\r\n image\r\n";
    assertThat(get("HTTP/1.1 103 Early Hints\r\n\r\n" + chunked + "0\r\n\r\n"))
        .isEqualTo("an image");
    assertThatThrownBy(() -> get(chunked)).hasMessageContaining("before the end");
    assertThatThrownBy(() -> get("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nan"))
        .hasMessageContaining("before the end");
    assertThatThrownBy(() -> get("HTTP/1.1 200 OK\r\n" + "X: y\r\n".repeat(12_000)))
        .hasMessageContaining("limit of 64 KiB");
  }

  @Test
  void theProxyGetsTheRequestAndItsCredentials() throws IOException {
    int port = scripted("HTTP/1.1 200 OK\r\n\r\nimage");
    Download download =
        download("keyboard: de\nhttp_proxy: http://me:p%40s+s@127.0.0.1:" + port + "/\n");
    assertThat(download.open("GET", URI.create("http://mirror.invalid/a")).content())
        .hasContent("image");
    assertThat(requests)
        .containsExactly(
            "GET http://mirror.invalid/a HTTP/1.1",
            "Host: mirror.invalid",
            "Proxy-Authorization: Basic bWU6cEBzK3M=");
  }

  @Test
  void httpsIsTunneledAndTheServerIsVerified(@TempDir Path dir) throws Exception {
    Path store = dir.resolve("server.p12");
    List<String> argv = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
    argv.addAll(
        List.of(
            "-genkeypair -keyalg EC -dname CN=mirror.invalid -storepass secret -keystore"
                .split(" ")));
    argv.add(store.toString());
    assertThat(Program.run(argv, Duration.ofMinutes(1)).exitCode()).isZero();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(store.toFile(), "secret".toCharArray()), "secret".toCharArray());
    SSLSocketFactory sockets = UnprovenTls.context(keys.getKeyManagers()).getSocketFactory();
    Then server =
        client -> {
          try (Socket tls = sockets.createSocket(client, null, true)) {
            answer(tls, "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nimage");
          }
        };
    URI uri = URI.create("https://mirror.invalid/a");
    String proxy = "http_proxy: http://me:pw@127.0.0.1:";
    String open = "HTTP/1.1 200 Connection established\r\n\r\n";
    assertThat(download(false, proxy + scripted(open, server)).open("GET", uri).content())
        .hasContent("image");
    assertThat(requests)
        .containsExactly(
            "CONNECT mirror.invalid:443 HTTP/1.1",
            "Host: mirror.invalid:443",
            "Proxy-Authorization: Basic bWU6cHc=",
            "GET /a HTTP/1.1",
            "Host: mirror.invalid");
    assertThatThrownBy(() -> download(true, proxy + scripted(open, server)).open("GET", uri))
        .hasCauseInstanceOf(SSLHandshakeException.class);
  }

  @Test
  void noMessageShowsACredential() {
    URI uri = URI.create("https://mirror.invalid/a?token=CANARY");
    String proxy = "http_proxy: http://me:CANARY@127.0.0.1:";
    List<ThrowingCallable> failures =
        List.of(
            () -> download(proxy + scripted("HTTP/1.1 407 No\r\n\r\n")).open("GET", uri),
            () -> download(proxy + "port"),
            () -> Download.uri("https://me:CANARY@mirror.invalid/a"),
            () -> Download.uri("https://me:CANARY#?/ @mirror.invalid/a"),
            () -> Download.uri("ftp://mirror.invalid/a?token=CANARY"),
            () -> Download.uri("ftp://mirror.invalid/a?user=a@b&token=CANARY"),
            () -> get("HTTP/1.1 302 Found\r\nLocation: http://me:CANARY@a b/\r\n\r\n"));
    for (ThrowingCallable failure : failures) {
      assertThatThrownBy(failure)
          .isInstanceOfAny(IOException.class, InvalidInput.class)
          .hasMessageNotContaining("CANARY");
    }
    assertThat(Download.shown(uri)).isEqualTo("https://mirror.invalid/a?***");
  }

  @Test
  void everyAddressOfThisNodeIsRefused() throws IOException {
    ForbiddenAddresses forbidden = ForbiddenAddresses.ofThisNode();
    assertThat(NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses))
        .isNotEmpty()
        .allMatch(address -> forbidden.refusal(address).isPresent());
  }

  /** By the check itself: nothing is connected to. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "10.0.0.2",
        "fd00::2",
        "::ffff:10.0.0.2",
        "64:ff9b::10.0.0.2",
        "127.0.0.1",
        "127.9.9.9",
        "0.0.0.0",
        "0.1.2.3",
        "169.254.169.254",
        "100.100.100.200",
        "168.63.129.16",
        "192.0.0.192",
        "224.0.0.1",
        "255.255.255.255",
        "::1",
        "::",
        "fe80::1",
        "fd00:ec2::254",
        "::127.0.0.1",
        "::ffff:127.0.0.1",
        "64:ff9b::a9fe:a9fe",
        "2002:7f00:1::1"
      })
  void theNodeItselfItsLinkAndMetadataAreRefused(String address) throws UnknownHostException {
    assertThat(NODE.refusal(InetAddress.getByName(address))).isPresent();
  }

  @ParameterizedTest
  @ValueSource(strings = {"10.0.0.9", "192.168.1.1", "151.101.2.132", "fd00::5", "2a04:4e42::644"})
  void otherMachinesAreNot(String address) throws UnknownHostException {
    assertThat(NODE.refusal(InetAddress.getByName(address))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"file:///etc/shadow", "ftp://a/b", "http://u:p@a/b", "http:///x", "a b"})
  void otherUrlsAreRefused(String url) {
    assertThatThrownBy(() -> Download.uri(url)).hasMessageContaining("http:// or https:// URL");
  }
}
