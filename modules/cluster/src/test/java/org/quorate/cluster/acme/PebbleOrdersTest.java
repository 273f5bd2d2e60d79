package org.quorate.cluster.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cluster.acme.client.Registration;
import org.quorate.cluster.pki.CertificateNames;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.json.JsonData;
import org.quorate.testing.ShellScript;
import org.quorate.testing.Suite;
import org.quorate.testing.acme.ChallengeDns;
import org.quorate.testing.acme.LoopbackServer;
import org.quorate.testing.acme.Pebble;

/** Accounts, orders and renewals at Debian's Pebble. */
@Tag(Suite.FIREWALL)
class PebbleOrdersTest {
  @TempDir private static Path servers;
  private static ChallengeDns dns;
  private static Pebble ca;

  @TempDir private Path directory;
  private OrderingNode node;

  @BeforeAll
  static void startServers() throws Exception {
    dns = new ChallengeDns(servers);
    ca = new Pebble(servers, dns.port(), Duration.ofDays(90));
  }

  @AfterAll
  static void stopServers() {
    dns.close();
    ca.close();
  }

  @BeforeEach
  void register() throws Exception {
    node = new OrderingNode(directory, ca);
    node.configure("acme: domains=node1.example.test");
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void anAccountIsRegisteredChangedAndDeactivated() throws Exception {
    assertThatThrownBy(() -> node.register("default", Pebble.HMAC_KEY))
        .hasMessageContaining("already exists");
    assertThatThrownBy(() -> node.register("other", "A".repeat(64)))
        .hasMessageContaining("external account binding");
    assertThatThrownBy(() ->
            node.accounts
                .register(
                    "other",
                    new Registration(ca.url(), List.of(), Optional.empty(), Optional.empty()))
                .run(node))
        .hasMessageContaining("'tos_url'");
    node.accounts.update("default", List.of("ops@example.test")).run(node);
    node.accounts.update("default", List.of()).run(node);
    assertThat(node.accounts.row("default").account().contact())
        .containsExactly("mailto:ops@example.test");
    node.accounts.deactivate("default", false).run(node);
    assertThat(node.accounts.names()).isEmpty();

    node.tree.move("priv/acme/_deactivated_default_0", "priv/acme/default");
    assertThatThrownBy(node::order).hasMessageContaining("deactivated");
    assertThatThrownBy(() -> node.accounts.deactivate("default", false).run(node))
        .hasMessageContaining("Set 'force'");
    node.accounts.deactivate("default", true).run(node);
    assertThat(node.accounts.names()).isEmpty();
  }

  @Test
  void oneCertificateCombinesHttpAWildcardAndAnAlias() throws Exception {
    hook();
    dns.post(
        "set-cname",
        "{\"host\":\"_acme-challenge.far.test.\",\"target\":\"_acme-challenge.near.test.\"}");
    node.configure(
        "acme: domains=a.test;B.test",
        "acmedomain0: *.a.test,plugin=own",
        "acmedomain5: far.test,plugin=own,alias=near.test");
    node.order();
    assertThat(CertificateNames.of(node.certificate()))
        .containsOnly("a.test", "b.test", "*.a.test", "far.test");
    assertThat(hookCalls())
        .containsExactlyInAnyOrder(
            "add _acme-challenge.a.test",
            "remove _acme-challenge.a.test",
            "add _acme-challenge.near.test",
            "remove _acme-challenge.near.test");
    assertThat(LoopbackServer.listens(ca.httpPort())).isFalse();
    assertThat(
            ShellScript.sh(
                directory, "openssl x509 -noout -issuer -in pve/nodes/node1/pveproxy-ssl.pem"))
        .as("other programs read the marked file")
        .contains("Pebble");
  }

  @Test
  void httpIsAnsweredOverIpv6() throws Exception {
    node.address = "::1";
    dns.post("add-aaaa", "{\"host\":\"six.test\",\"addresses\":[\"::1\"]}");
    dns.post("set-default-ipv4", "{\"ip\":\"\"}");
    try {
      node.configure("acmedomain0: six.test");
      node.order();
      assertThat(CertificateNames.of(node.certificate())).containsOnly("six.test");
    } finally {
      dns.post("set-default-ipv4", "{\"ip\":\"127.0.0.1\"}");
    }
  }

  @Test
  void aTakenPortAndTheFirewallAreNamed() throws Exception {
    try (var _ = new ServerSocket(ca.httpPort(), 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(node::order).hasMessageContainingAll("cannot listen on port", "ss -ltnp");
    }
    node.address = "127.0.0.2";
    node.firewall = Optional.of(Message.verbatim("the firewall drops it"));
    assertThatThrownBy(node::order)
        .hasMessageContainingAll(
            "could not validate 'node1.example.test'", "refused", "the firewall drops it");
  }

  @Test
  void aRecordIsRemovedAfterAFailedValidationOrHook() throws Exception {
    hook();
    node.configure("acmedomain0: c.test,plugin=own,alias=unlinked.test");
    assertThatThrownBy(node::order).hasMessageContaining("No TXT records");
    dns.installHook(node.hooks.directory().resolve("test"), "[ $1 = remove ]");
    assertThatThrownBy(node::order).hasMessageContaining("exit code 1");
    assertThat(hookCalls())
        .map(call -> call.split(" ", 2)[0])
        .containsExactly("add", "remove", "add", "remove");
  }

  @Test
  void aRecordIsRemovedAfterAStopOrACrashDuringTheDelay() throws Exception {
    hook();
    node.plugins.update("own", Map.of("validation-delay", "3600"), List.of(), Optional.empty());
    node.configure("acmedomain0: d.test,plugin=own");
    AcmeCertificates certificates = node.certificates();
    FutureTask<Void> order =
        new FutureTask<>(() -> {
          certificates.order(false).run(node);
          return null;
        });
    Thread task = Thread.ofVirtual().start(order);
    await().until(() -> node.log.getLast().startsWith("waiting 3600 s"));
    assertThatThrownBy(() -> certificates.order(false).run(node))
        .hasMessageContaining("another ACME task");
    Path noted = directory.resolve("state/dns-records.json");
    String atCrash = Files.readString(noted);
    task.interrupt();
    assertThatThrownBy(order::get).hasCauseInstanceOf(InterruptedException.class);
    assertThat(hookCalls()).hasSize(2).endsWith("remove _acme-challenge.d.test");

    Files.writeString(noted, atCrash);
    node.runJob();
    node.runJob();
    assertThat(hookCalls()).hasSize(3).endsWith("remove _acme-challenge.d.test");
  }

  @Test
  void anIssuedCertificateSurvivesALossOfQuorumAndAHalfInstallation() throws Exception {
    node.order();
    X509Certificate old = node.certificate();
    node.beforeIssuance = () -> node.quorate = false;
    node.order();
    node.runJob();
    assertThat(node.certificate()).isEqualTo(old);
    assertThatThrownBy(node::order).hasMessageContaining("no quorum");
    Path pending = directory.resolve("state/pending.json");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(pending)))
        .isEqualTo("rw-------");

    node.tree.write(
        "nodes/node1/pveproxy-ssl.key", JsonData.mapper().readTree(pending).path("key").asString());
    assertThat(node.installed.customFault()).isPresent();
    node.quorate = true;
    node.runJob();
    assertThat(node.certificate()).isNotEqualTo(old);
    assertThat(node.renewals).isZero();
    assertThat(pending).doesNotExist();
  }

  @Test
  void aCustomCertificateIsNeverReplacedByTheJob() throws Exception {
    node.order();
    String mark = node.files.certificateText().lines().findFirst().orElseThrow();
    String custom = Files.readString(ca.serverCertificate());
    node.beforeIssuance =
        () ->
            node.installed.installCustom(
                custom, Optional.of(Files.readString(servers.resolve("pebble.key"))), true);
    node.now = node.now.plus(Duration.ofDays(70));
    node.runJob();
    assertThat(node.log.getLast()).contains("discarded");
    assertThat(node.files.certificateText()).isEqualTo(custom);
    assertThat(node.installed.customFault()).isEmpty();

    node.tree.write(node.files.certificatePath(), mark + "\n" + custom);
    node.now = node.now.plus(Duration.ofDays(70));
    node.runJob();
    assertThat(node.renewals).isOne();
    assertThat(node.certificates().status().state()).isEqualTo(AcmeStatus.State.CUSTOM);
    assertThatThrownBy(() -> node.certificates().renew(false)).isInstanceOf(Refused.class);
    assertOrderNeedsForce("already has a custom certificate");
  }

  @Test
  void aSecondOrderNeedsForce() throws Exception {
    node.order();
    assertOrderNeedsForce("already has an ACME certificate");
  }

  @Test
  void theRenewalBacksOffAcrossRestartsAndNotifiesDaily() throws Exception {
    node.order();
    X509Certificate old = node.certificate();
    node.now = node.now.truncatedTo(ChronoUnit.DAYS);
    assertThat(renewalsAfter(Duration.ofDays(59))).isZero();
    node.plugins.update("standalone", Map.of("disable", "1"), List.of(), Optional.empty());
    assertThat(renewalsAfter(Duration.ofDays(3))).isEqualTo(1);
    assertThat(renewalsAfter(Duration.ofMinutes(14))).isEqualTo(1);
    assertThat(renewalsAfter(Duration.ofMinutes(1))).isEqualTo(2);
    assertThat(renewalsAfter(Duration.ofMinutes(29))).isEqualTo(2);
    assertThat(node.notified).singleElement().asString().contains("not enabled on node node1");
    assertThat(renewalsAfter(Duration.ofDays(1))).isEqualTo(3);
    assertThat(node.notified).hasSize(2);

    node.plugins.update("standalone", Map.of(), List.of("disable"), Optional.empty());
    assertThat(renewalsAfter(Duration.ofHours(1))).isEqualTo(4);
    assertThat(node.certificate().getPublicKey()).isNotEqualTo(old.getPublicKey());
    assertThat(node.certificates().status().failures()).isZero();
    assertThat(renewalsAfter(Duration.ofHours(23)))
        .as("this clock is 63 days ahead of the CA's")
        .isEqualTo(4);
  }

  @Test
  void aRenewedCertificateThatCannotBeInstalledIsReportedDaily() throws Exception {
    node.order();
    Path key = directory.resolve("pve/nodes/node1/pveproxy-ssl.key");
    Files.delete(key);
    Path obstacle = Files.createDirectories(key.resolve("obstacle"));
    node.now = node.now.plus(Duration.ofDays(70));
    AcmeRenewal job = node.job();
    job.run();

    for (int day = 1; day <= 2; day++) {
      assertThatThrownBy(job::run).isInstanceOf(IOException.class);
      assertThatThrownBy(job::run).isInstanceOf(IOException.class);
      assertThat(node.notified).hasSize(day);
      assertThat(node.certificates().status().failures()).isEqualTo(day);
      node.now = node.now.plus(Duration.ofDays(1));
    }

    Files.delete(obstacle);
    Files.delete(key);
    job.run();
    assertThat(node.installed.customFault()).isEmpty();
    assertThat(node.certificates().status().failures()).isZero();
  }

  @Test
  void aRevocationCanBeRepeatedAfterACrash() throws Exception {
    node.order();
    node.host().network().client(ca.url()).revoke(node.files.plan().account(), node.certificate());
    node.certificates().revoke().run(node);
    assertThat(node.tree.list("nodes/node1")).containsExactly("config");
  }

  private int renewalsAfter(Duration time) throws Exception {
    node.now = node.now.plus(time);
    node.runJob();
    return node.renewals;
  }

  private void hook() throws IOException {
    dns.installHook(node.hooks.directory().resolve("test"), "");
    node.addPlugin("own", "test", "");
  }

  private List<String> hookCalls() throws IOException {
    return Files.readAllLines(node.hooks.directory().resolve("test.calls"));
  }

  private void assertOrderNeedsForce(String reason) {
    assertThatThrownBy(() -> node.certificates().order(false))
        .isInstanceOfSatisfying(
            Refused.class,
            refused -> assertThat(refused.parameters().get("force")).asString().contains(reason));
  }
}
