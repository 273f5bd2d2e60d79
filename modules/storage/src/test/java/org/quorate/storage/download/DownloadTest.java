package org.quorate.storage.download;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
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
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.api.ThrowingConsumer;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.linux.process.Program;
import org.quorate.linux.tls.HttpProxy;
import org.quorate.linux.tls.UnverifiedTls;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/** Tests downloads from the test's own web server, and the addresses that are never contacted. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DownloadTest {
  /** Longer than a test may run, so that no test passes because a read timed out. */
  private static final Duration PATIENT = Duration.ofMinutes(10);

  private static final String IMAGE = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nimage";
  private static final String UNFINISHED = "HTTP/1.1 200 OK\r\nContent-Length: 999999\r\n\r\nan";
  private static final String TUNNEL = "HTTP/1.1 200 Connection established\r\n\r\n";

  /** With a self-signed certificate for mirror.invalid. */
  private static SSLSocketFactory serverTls;

  /** Trusts that certificate. */
  private static SSLContext trusting;

  private static TrustManager[] trustManagers;

  private HttpServer server;
  private URI home;

  /** Request lines as {@link #scripted} servers got them, with all but the constant headers. */
  private final List<String> requests = new CopyOnWriteArrayList<>();

  /** One permit for each server that began to {@link #stall}, and for each whose client left. */
  private final Semaphore stalled = new Semaphore(0);

  private final Semaphore disconnected = new Semaphore(0);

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

  /** Every name resolves to this machine's loopback address, which is allowed. */
  private static Download download(String datacenter) throws IOException {
    return download(true, datacenter);
  }

  private static Download download(boolean verified, String datacenter) throws IOException {
    return download(Download.tls(verified), datacenter, PATIENT);
  }

  private static Download download(SSLContext tls, String datacenter, Duration readTimeout) {
    return new Download(
        tls,
        HttpProxy.of(datacenter),
        host -> new InetAddress[] {InetAddress.getLoopbackAddress()},
        address -> Optional.empty(),
        readTimeout);
  }

  /** A server on loopback that sends one response, and returns its port. */
  private int scripted(String response) throws IOException {
    return scripted(response, client -> {});
  }

  private interface Then {
    void with(Socket client) throws Exception;
  }

  private int scripted(String response, Then then) throws IOException {
    return serving(client -> {
      answer(client, response);
      then.with(client);
    });
  }

  private int serving(Then then) throws IOException {
    ServerSocket listening = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    listening.setSoTimeout(30_000);
    Thread.ofVirtual()
        .start(() -> {
          try (listening;
              Socket client = listening.accept()) {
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
        .filter(line -> !line.matches("(User-Agent|Accept|Connection|ALPN): .*"))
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
  void eachRedirectIsCheckedBeforeItIsFollowed() throws IOException {
    for (int refused = 1; refused <= 2; refused++) {
      int last = refused;
      AtomicInteger checks = new AtomicInteger();
      Download wary =
          Download.of(
              true,
              "",
              address ->
                  Optional.of(Message.verbatim("not you"))
                      .filter(why -> checks.incrementAndGet() == last));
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

  @BeforeAll
  static void aCertificate(@TempDir Path dir) throws Exception {
    Path store = dir.resolve("server.p12");
    List<String> argv = new ArrayList<>(List.of(System.getProperty("java.home") + "/bin/keytool"));
    argv.addAll(
        List.of(
            "-genkeypair -keyalg EC -dname CN=mirror.invalid -storepass secret -keystore"
                .split(" ")));
    argv.add(store.toString());
    assertThat(Program.run(argv, Duration.ofMinutes(1)).exitCode()).isZero();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    KeyStore both = KeyStore.getInstance(store.toFile(), "secret".toCharArray());
    keys.init(both, "secret".toCharArray());
    serverTls = UnverifiedTls.context(keys.getKeyManagers()).getSocketFactory();
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(both);
    trusting = SSLContext.getInstance("TLS");
    trustManagers = trust.getTrustManagers();
    trusting.init(null, trustManagers, null);
  }

  /** Continues a connection as an HTTPS server. */
  private Then https(String response, Then then) {
    return client -> {
      try (Socket tls = serverTls.createSocket(client, null, true)) {
        answer(tls, response);
        then.with(tls);
      }
    };
  }

  @Test
  void httpsIsTunneledAndTheServerIsVerified() throws Exception {
    Then server = https(IMAGE, client -> {});
    URI uri = URI.create("https://mirror.invalid/a");
    String proxy = "http_proxy: http://me:pw@127.0.0.1:";
    assertThat(download(false, proxy + scripted(TUNNEL, server)).open("GET", uri).content())
        .hasContent("image");
    assertThat(requests)
        .containsExactly(
            "CONNECT mirror.invalid:443 HTTP/1.1",
            "Host: mirror.invalid:443",
            "Proxy-Authorization: Basic bWU6cHc=",
            "GET /a HTTP/1.1",
            "Host: mirror.invalid");
    assertThatThrownBy(() -> download(true, proxy + scripted(TUNNEL, server)).open("GET", uri))
        .hasCauseInstanceOf(SSLHandshakeException.class);
  }

  @Test
  void aTrustedCertificateIsValidOnlyForItsName() throws IOException {
    Then server = https(IMAGE, client -> {});
    Download download = download(trusting, "", PATIENT);
    assertThat(
            download.open("GET", URI.create("https://mirror.invalid:" + serving(server))).content())
        .hasContent("image");
    assertThatThrownBy(
            () -> download.open("GET", URI.create("https://other.invalid:" + serving(server))))
        .hasCauseInstanceOf(SSLHandshakeException.class);
    assertThat(
            download(false, "")
                .open("GET", URI.create("https://other.invalid:" + serving(server)))
                .content())
        .hasContent("image");
  }

  @Test
  void aRefusedTunnelIsNotTakenForTheServersResponse() throws IOException {
    int port =
        scripted("HTTP/1.1 302 Found\r\nLocation: /b\r\nContent-Length: 9\r\n\r\n", this::stall);
    assertThatThrownBy(() ->
            download("http_proxy: http://127.0.0.1:" + port)
                .open("GET", URI.create("https://mirror.invalid/a")))
        .hasMessageContainingAll("http_proxy", "status 302 for CONNECT");
  }

  @Test
  void aRedirectKeepsItsUrlAndCarriesNoCookie() throws IOException {
    int second = scripted(IMAGE);
    int first =
        scripted(
            "HTTP/1.1 302 Found\r\nSet-Cookie: a=b\r\nLocation: http://mirror.invalid:"
                + second
                + "//\u00e4%2F+?b=%2f+#c\r\n\r\n");
    assertThat(download("").open("GET", URI.create("HTTP://mirror.invalid:" + first)).content())
        .hasContent("image");
    assertThat(requests)
        .containsExactly(
            "GET / HTTP/1.1",
            "Host: mirror.invalid:" + first,
            "GET //%C3%A4%2F+?b=%2f+ HTTP/1.1",
            "Host: mirror.invalid:" + second);
  }

  @Test
  void aBodyIsNotDecompressed() throws IOException {
    assertThat(get("HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\nimage")).isEqualTo("image");
  }

  @Test
  void aRequestIsNotRetried() {
    AtomicInteger received = new AtomicInteger();
    server.createContext(
        "/busy",
        exchange -> {
          received.incrementAndGet();
          exchange.sendResponseHeaders(503, -1);
          exchange.close();
        });
    assertThatThrownBy(() -> download("").open("GET", home.resolve("/busy")))
        .hasMessageContaining("status 503");
    assertThat(received).hasValue(1);
  }

  @Test
  void interimResponsesChunkHeadersAndTrailersAreLimited() {
    String chunked = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n";
    for (String response :
        List.of(
            "HTTP/1.1 103 Early Hints\r\nX: %s\r\n\r\n".formatted("y".repeat(10_000)).repeat(7)
                + IMAGE,
            chunked + "1;" + "x".repeat(70_000) + "\r\na\r\n0\r\n\r\n",
            chunked + "0\r\n" + "X: y\r\n".repeat(12_000) + "\r\n")) {
      assertThatThrownBy(() -> get(response)).hasMessageContaining("limit of 64 KiB");
    }
  }

  /** Sends nothing more, until the client closes the connection. */
  private void stall(Socket client) throws IOException {
    stalled.release();
    try {
      client.getInputStream().transferTo(OutputStream.nullOutputStream());
    } finally {
      disconnected.release();
    }
  }

  /** Downloads whose server stalls: before the headers, in the handshake and in the body. */
  private List<ThrowingCallable> stalledDownloads(Duration readTimeout) {
    Download direct = download(trusting, "", readTimeout);
    return List.of(
        () -> read(direct, "http://mirror.invalid:" + scripted("", this::stall)),
        () -> read(direct, "http://mirror.invalid:" + scripted(UNFINISHED, this::stall)),
        () -> read(direct, "https://mirror.invalid:" + serving(this::stall)),
        () -> read(direct, "https://mirror.invalid:" + serving(https(UNFINISHED, this::stall))),
        () ->
            read(
                download(
                    trusting,
                    "http_proxy: http://127.0.0.1:" + scripted(TUNNEL, this::stall),
                    readTimeout),
                "https://mirror.invalid"));
  }

  private static void read(Download download, String url) throws IOException {
    try (InputStream in = download.open("GET", URI.create(url)).content()) {
      in.transferTo(OutputStream.nullOutputStream());
    }
  }

  @Test
  void aStalledServerIsAnError() {
    for (ThrowingCallable download : stalledDownloads(Duration.ofMillis(300))) {
      assertThatThrownBy(download).hasMessageContainingAll("'mirror.invalid'", "timed out");
    }
  }

  @Test
  void anInterruptEndsADownloadThatWaits() throws Exception {
    for (ThrowingCallable download : stalledDownloads(PATIENT)) {
      FutureTask<Throwable> failure = new FutureTask<>(() -> catchThrowable(download));
      Thread task = Thread.ofPlatform().daemon().start(failure);
      stalled.acquire();
      task.interrupt();
      assertThat(failure.get()).hasMessageContaining("the task was stopped");
      disconnected.acquire();
    }
  }

  @Test
  void closingDropsTheConnectionWithoutReadingTheBody() throws Exception {
    int target = serving(https(UNFINISHED, this::stall));
    int redirect =
        scripted(
            "HTTP/1.1 302 Found\r\nContent-Length: 999999\r\nLocation: https://mirror.invalid:"
                + target
                + "\r\n\r\n",
            this::stall);
    download(trusting, "", PATIENT)
        .open("GET", URI.create("http://mirror.invalid:" + redirect))
        .content()
        .close();
    disconnected.acquire(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void aServerThatIgnoresTheEndOfTlsDoesNotDelayTheDownload(String protocol) throws Exception {
    SSLContext tls = SSLContext.getInstance(protocol);
    tls.init(null, trustManagers, null);
    Download download = download(tls, "", PATIENT);
    Semaphore done = new Semaphore(0);
    try {
      read(download, "https://mirror.invalid:" + serving(https(IMAGE, client -> done.acquire())));
      int port = serving(https(UNFINISHED, client -> done.acquire()));
      download.open("GET", URI.create("https://mirror.invalid:" + port)).content().close();
    } finally {
      done.release(2);
    }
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
            () -> get("unknown command GET /a?token=CANARY\r\n\r\n"),
            () -> get("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nCANARY\r\n"),
            () -> get("HTTP/1.1 302 Found\r\nLocation: http://me:CANARY@a b/\r\n\r\n"));
    for (ThrowingCallable failure : failures) {
      assertThatThrownBy(failure)
          .isInstanceOfAny(IOException.class, InvalidInput.class)
          .satisfies(
              thrown -> assertThat(Throwables.getStackTrace(thrown)).doesNotContain("CANARY"));
    }
    assertThat(Download.shown(uri)).isEqualTo("https://mirror.invalid/a?***");
  }

  @Test
  void everyAddressOfThisNodeIsRefused() throws IOException {
    assertThat(NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses))
        .isNotEmpty()
        .allSatisfy(
            (ThrowingConsumer<InetAddress>)
                address -> assertThat(AddressGuard.THIS_NODE.refusal(address)).isPresent());
  }

  /** Calls only the check: no connection is made. */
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
    assertThatThrownBy(() -> Download.uri(url))
        .hasMessageContaining("is not a valid URL: use http:// or https://");
  }
}
