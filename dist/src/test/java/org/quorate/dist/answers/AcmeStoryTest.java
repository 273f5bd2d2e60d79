package org.quorate.dist.answers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.daemon.ApiDaemon;
import org.quorate.dist.Product;
import org.quorate.linux.tls.HostTrust;
import org.quorate.testing.Suite;
import org.quorate.testing.acme.ChallengeDns;
import org.quorate.testing.acme.Pebble;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The life of a short-lived certificate in the whole daemon, through its commands and HTTPS. */
@Tag(Suite.FIREWALL)
class AcmeStoryTest {
  private static final String CERTIFICATE = "/nodes/node1/certificates/acme/certificate";

  @TempDir private Path directory;
  private final List<String> notifications = new CopyOnWriteArrayList<>();
  private int port;
  private String token;

  @Test
  void aCertificateIsIssuedServedRenewedAndRevoked() throws Exception {
    Path etcPve = directory.resolve("pve");
    Files.createDirectories(etcPve.resolve("priv/lock"));
    Files.createFile(etcPve.resolve(".version"));
    HttpServer webhook = webhook();
    try (ChallengeDns dns = new ChallengeDns(directory);
        Pebble ca = new Pebble(directory, dns.port(), Duration.ofSeconds(60));
        var _ = new ClusterFsStandIn(directory.resolve("clusterfs.sock"), etcPve, false);
        ApiDaemon daemon = Product.start(directory)) {
      FutureTask<Void> serving =
          new FutureTask<>(() -> {
            daemon.serve();
            return null;
          });
      Thread.ofPlatform().start(serving);
      try {
        port = await().until(daemon::port, Optional::isPresent).orElseThrow();
        run(
            "pvesh create /cluster/notifications/endpoints/webhook --name hook --method post --body"
                + " e3sgbWVzc2FnZSB9fQ== --url http://127.0.0.1:"
                + webhook.getAddress().getPort());
        run(
            "pvesh set /cluster/notifications/matchers/default-matcher --target hook --match-field"
                + " exact:type=certificate");
        configure(dns, ca);
        story(ca);
      } finally {
        serving.cancel(true);
      }
    } finally {
      webhook.stop(0);
    }
  }

  private void configure(ChallengeDns dns, Pebble ca) throws Exception {
    Files.copy(
        ca.serverCertificate(),
        Files.createDirectories(directory.resolve("ssl/certs")).resolve("pebble.pem"));
    Files.writeString(
        directory.resolve("roots.pem"),
        ca.root() + "\n" + Files.readString(directory.resolve("pve/pve-root-ca.pem")));
    token =
        json(run("pveum user token add root@pam test --privsep 0 --output-format json"))
            .path("value")
            .asString();
    String terms =
        rest("GET", "/cluster/acme/meta?directory=" + ca.url()).path("termsOfService").asString();
    run(
        "pvesh create /cluster/acme/account --contact a@example.test --directory %s --tos_url %s --eab-kid %s --eab-hmac-key %s"
            .formatted(ca.url(), terms, Pebble.KEY_ID, Pebble.HMAC_KEY));
    assertThat(run("pvenode acme account info")).contains(ca.url()).doesNotContain("PRIVATE");

    run("pvenode config set --acmedomain0 localhost,plugin=own");
    await().until(() -> findings().contains("certificates/node1:acme-settings"));
    String add =
        "pvenode acme plugin add dns own --api test --validation-delay 0 --data "
            + Files.writeString(directory.resolve("data"), "Token=hunter2\n");
    assertThat(attempt(add).errors()).contains("no effect without its hook");
    dns.installHook(directory.resolve("quorate/acme-hooks/test"), "[ $ACME_DATA_Token = hunter2 ]");
    run(add);
    await().until(() -> findings().contains("certificates/node1:acme-not-ordered"));
    assertThat(run("pvenode acme plugin config own")).contains("Token=hunter2");
    assertThat(run("pvenode acme plugin list"))
        .contains("own", "standalone")
        .doesNotContain("hunter2");
    assertThat(rest("GET", "/cluster/acme/plugins").toString())
        .contains("Token=")
        .doesNotContain("hunter2");
    assertThat(attempt("pvenode config set --acmedomain1 a..b").errors())
        .contains("not a valid domain");

    run(
        "pvenode cert set %1$s/pve-ssl.pem %1$s/pve-ssl.key"
            .formatted(directory.resolve("pve/nodes/node1")));
    await().until(() -> findings().contains("certificates/node1:acme-unmanaged"));
  }

  private void story(Pebble ca) throws Exception {
    X509Certificate ofCluster = served();
    task("POST", CERTIFICATE + "?force=1");
    X509Certificate first = servedAfter(ofCluster);
    assertThat(first.getIssuerX500Principal().getName()).contains("Pebble");

    run("pvenode acme plugin set own --disable");
    await().until(() -> !notifications.isEmpty());
    assertThat(notifications.getFirst())
        .contains("plugin 'own' is not enabled", "pvenode acme cert renew");
    await().until(() -> findings().contains("certificates/node1:acme-renewal"));
    assertThat(run("pvenode acme cert status")).contains("managed", "is not enabled");

    run("pvenode acme plugin set own --delete disable");
    X509Certificate second =
        await()
            .ignoreExceptions()
            .until(this::served, shown -> !List.of(first, ofCluster).contains(shown));
    await().until(() -> !findings().contains("certificates/"));

    task("DELETE", CERTIFICATE);
    assertThat(ca.hasRevoked(second)).isTrue();
    assertThat(ca.hasRevoked(first)).isFalse();
    assertThat(servedAfter(second)).isEqualTo(ofCluster);
    run("pvenode acme account deactivate");
  }

  private HttpServer webhook() throws IOException {
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            "/",
            exchange -> {
              try (exchange) {
                notifications.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                exchange.sendResponseHeaders(204, -1);
              }
            });
    server.start();
    return server;
  }

  private String findings() throws IOException {
    String report = attempt("quorate doctor --output-format json").output();
    assertThat(report).contains("\"certificates\"");
    return report;
  }

  /** New each time, because a resumed session would show the old certificate. */
  private SSLContext trust() throws IOException {
    return HostTrust.context(directory.resolve("roots.pem"));
  }

  private X509Certificate served() throws IOException {
    try (SSLSocket socket =
        (SSLSocket) trust().getSocketFactory().createSocket("127.0.0.1", port)) {
      socket.startHandshake();
      return (X509Certificate) socket.getSession().getPeerCertificates()[0];
    }
  }

  private X509Certificate servedAfter(X509Certificate old) {
    return await().until(this::served, shown -> !shown.equals(old));
  }

  private void task(String verb, String path) throws Exception {
    String status = "/nodes/node1/tasks/" + rest(verb, path).asString() + "/status";
    JsonNode ended = await().until(() -> rest("GET", status), task -> task.has("exitstatus"));
    assertThat(ended.path("exitstatus").asString()).isEqualTo("OK");
  }

  private JsonNode rest(String verb, String path) throws Exception {
    try (HttpClient client = HttpClient.newBuilder().sslContext(trust()).build()) {
      HttpResponse<String> response =
          client.send(
              HttpRequest.newBuilder(URI.create("https://localhost:" + port + "/api2/json" + path))
                  .header("Authorization", "PVEAPIToken=root@pam!test=" + token)
                  .method(verb, HttpRequest.BodyPublishers.noBody())
                  .build(),
              HttpResponse.BodyHandlers.ofString());
      assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
      return json(response.body()).path("data");
    }
  }

  private static JsonNode json(String text) {
    return JsonMapper.shared().readTree(text);
  }

  private SampleNode.Run attempt(String command) throws IOException {
    return SampleNode.run(directory, List.of(command.split(" ")));
  }

  private String run(String command) throws IOException {
    SampleNode.Run run = attempt(command);
    assertThat(run.exit()).as("%s: %s", command, run).isZero();
    return run.output();
  }
}
