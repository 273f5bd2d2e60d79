package org.quorate.cluster.pki;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.cluster.clock.ClusterClock;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;

/**
 * A standalone node generates all keys; a joining node gets a certificate from the cluster's CA.
 */
class ClusterKeysTest {
  private static final NodeName NODE = new NodeName("node1");
  private static final List<String> ADDRESSES = List.of("10.70.3.1", "fd00:0:0:0:0:0:0:1");

  @TempDir private Path directory;

  @Test
  void aNodeAloneMakesAllFilesOnceAndSecretsAreSecret() throws Exception {
    ClusterKeys keys = new ClusterKeys(directory);
    assertThat(keys.ensure(NODE, ADDRESSES, Instant.now()))
        .extracting(file -> directory.relativize(file).toString())
        .containsExactlyInAnyOrder(
            "priv/pve-root-ca.key",
            "pve-root-ca.pem",
            "priv/authkey.key",
            "authkey.pub",
            "pve-www.key",
            "nodes/node1/pve-ssl.key",
            "nodes/node1/pve-ssl.pem",
            "priv/pve-root-ca.srl");
    for (String secret :
        List.of("priv/pve-root-ca.key", "priv/authkey.key", "nodes/node1/pve-ssl.key")) {
      assertThat(
              PosixFilePermissions.toString(
                  Files.getPosixFilePermissions(directory.resolve(secret))))
          .isEqualTo("rw-------");
      assertThat(directory.resolve(secret)).content().startsWith("-----BEGIN RSA PRIVATE KEY");
    }
    assertThat(keys.ensure(NODE, ADDRESSES, Instant.now())).isEmpty();

    X509Certificate certificate = keys.readCertificate(NODE);
    certificate.verify(keys.readCaCertificate().getPublicKey());
    assertThat(CertificateNames.of(certificate))
        .contains("node1", "localhost", "127.0.0.1", "10.70.3.1", "fd00:0:0:0:0:0:0:1");
    assertThat(Fingerprint.of(certificate).value()).hasSize(95);

    assertThat(keys.isCaRenewalDue(Instant.now().plus(Duration.ofDays(2700)))).isFalse();
    assertThat(keys.isCaRenewalDue(Instant.now().plus(Duration.ofDays(2800)))).isTrue();

    // After an address change or near expiry, the same CA issues a new certificate.
    assertThat(keys.ensure(NODE, List.of("10.70.3.9"), Instant.now())).isNotEmpty();
    assertThat(keys.ensure(NODE, List.of("10.70.3.9"), Instant.now().plus(Duration.ofDays(725))))
        .isNotEmpty();
  }

  /** The four keys are those of the CA, of tickets, of CSRF tokens and of the node. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void aNodeThatJoinsWhileItGeneratesAKeyLeavesTheClustersKeysAlone(int joinsAtKey)
      throws Exception {
    Path cluster = directory.resolve("cluster");
    List<Path> clusterWide =
        QuickKeys.in(cluster).ensure(new NodeName("member"), ADDRESSES, Instant.now()).stream()
            .filter(file -> !file.toString().endsWith(".srl"))
            .toList();
    Map<Path, String> before = new HashMap<>();
    for (Path file : clusterWide) {
      before.put(file, Files.readString(file));
    }
    Path etcPve = directory.resolve("pve");
    Files.createSymbolicLink(etcPve, Files.createDirectory(directory.resolve("alone")));
    AtomicInteger generated = new AtomicInteger();
    ClusterKeys keys =
        new ClusterKeys(
            etcPve,
            bits -> {
              if (generated.incrementAndGet() == joinsAtKey) {
                assertThatCode(
                        () -> {
                          Files.delete(etcPve);
                          Files.createSymbolicLink(etcPve, cluster);
                        })
                    .doesNotThrowAnyException();
              }
              return KeyPairs.rsa(QuickKeys.BITS);
            });

    keys.ensure(NODE, ADDRESSES, Instant.now());

    assertThat(Files.readSymbolicLink(etcPve)).as("it has joined").isEqualTo(cluster);
    assertThat(before).hasSize(7).allSatisfy((file, text) -> assertThat(file).hasContent(text));
    keys.readCertificate(NODE).verify(keys.readCaCertificate().getPublicKey());
  }

  @Test
  void joiningReplacesTheIdentityOfARunningNode() throws IOException {
    Path alone = directory.resolve("alone");
    ClusterKeys keys = QuickKeys.in(alone);
    keys.ensure(NODE, List.of(), Instant.now());
    NodeTls tls = NodeTls.load(keys, NODE);
    Fingerprint before = Fingerprint.of(tls.certificate());
    assertThat(tls.reload()).isFalse();

    CertificateAuthority its =
        CertificateAuthority.create(
            "cluster", KeyPairs.rsa(QuickKeys.BITS), BigInteger.TWO, Instant.now());
    Files.writeString(alone.resolve("pve-root-ca.pem"), Pem.write(its.certificate()));
    Files.writeString(alone.resolve("priv/pve-root-ca.key"), Pem.write(its.key()));
    Files.setLastModifiedTime(
        alone.resolve("pve-root-ca.pem"), FileTime.from(Instant.now().plusSeconds(60)));
    assertThat(keys.ensure(NODE, List.of(), Instant.now()))
        .extracting(file -> String.valueOf(file.getFileName()))
        .contains("pve-ssl.pem");
    assertThat(tls.reload()).isTrue();
    assertThat(Fingerprint.of(tls.certificate())).isNotEqualTo(before);
  }

  @Test
  void damagedKeysAreNamed() throws IOException {
    ClusterKeys keys = new ClusterKeys(directory);
    Files.createDirectories(directory.resolve("priv"));
    Files.writeString(directory.resolve("authkey.pub"), "-----BEGIN PUBLIC KEY-----\n!!\n");
    Files.writeString(directory.resolve("priv/authkey.key"), "");
    assertThatThrownBy(keys::ticketKeys)
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("authkey.pub");
  }

  @Property(tries = 300)
  void anyTextIsAFingerprintOrARefusal(@ForAll String text) {
    assertThatThrownBy(() -> Fingerprint.parse(text))
        .isInstanceOf(InvalidInput.class)
        .hasMessageContaining("AA:BB:");
  }

  @Property(tries = 200)
  void anyTextIsPemOrARefusal(@ForAll String text) {
    String pem = "-----BEGIN CERTIFICATE-----\n" + text + "\n-----END CERTIFICATE-----\n";
    assertThatThrownBy(() -> Pem.certificate(pem, "file")).isInstanceOf(InvalidInput.class);
    assertThatThrownBy(() -> Pem.privateKey(pem, "file")).isInstanceOf(InvalidInput.class);
  }

  @Test
  void aCertificateThatIsNotValidYetIsReplaced() throws IOException {
    ClusterKeys keys = QuickKeys.in(directory);
    Instant now = Instant.now();
    keys.ensure(NODE, ADDRESSES, now);
    keys.ensure(NODE, ADDRESSES, now.plus(Duration.ofDays(3 * 365)));
    assertThat(keys.ensure(NODE, ADDRESSES, now)).contains(keys.certificate(NODE));
    assertThat(keys.readCertificate(NODE).getNotBefore().toInstant()).isBefore(now);
  }

  /**
   * The clocks' offsets in years, this node's first; "?" stands for a node that has published none.
   */
  @ParameterizedTest
  @CsvSource({
    "3 0 0,false",
    "-3 0 0,false",
    "3 0,false",
    "3 ? ?,false",
    "3 3 0,true",
    "3 3 ?,true",
    "3,true"
  })
  void onlyTheTimeOfTheMajorityRenews(String years, boolean renews) throws IOException {
    ClusterKeys keys = QuickKeys.in(directory);
    Instant now = Instant.now();
    keys.ensure(NODE, ADDRESSES, now);
    List<Optional<Instant>> times =
        Stream.of(years.split(" "))
            .map(word ->
                Optional.of(word)
                    .filter(one -> !one.equals("?"))
                    .map(one -> now.plus(Duration.ofDays(365 * Long.parseLong(one)))))
            .toList();
    ClusterClock clock =
        new ClusterClock(times.getFirst()::orElseThrow, () -> times.subList(1, times.size()));
    assertThat(keys.ensure(NODE, ADDRESSES, clock).contains(keys.certificate(NODE)))
        .isEqualTo(renews);
    assertThat(clock.agrees()).isEqualTo(renews);
  }

  @Test
  void pairedClustersVerifyByTheOldCaWhichTheNodesNoLongerTrust() throws Exception {
    ClusterKeys keys = QuickKeys.in(directory);
    keys.ensure(NODE, ADDRESSES, Instant.now());
    X509Certificate pinned = keys.readCaCertificate();
    NodeTls removed = NodeTls.load(keys, NODE);
    for (int removals = 0; removals < 2; removals++) {
      keys.announceCa(Instant.now(), true);
      keys.switchCa();
      keys.ensure(NODE, ADDRESSES, Instant.now());
      keys.retireCa();
    }
    NodeTls member = NodeTls.load(keys, NODE);

    Certificate[] chain = handshake(member.asking(NODE), member);
    assertThat(chain[chain.length - 1]).isEqualTo(pinned).isEqualTo(keys.readPairingCertificate());
    chain[0].verify(pinned.getPublicKey());
    assertThat(member.isNode(chain)).isFalse();
    assertThatThrownBy(() -> handshake(member.asking(NODE), removed))
        .hasMessageContaining("not issued by this cluster's CA");
    assertThatThrownBy(() -> handshake(removed.asking(NODE), member))
        .hasRootCauseInstanceOf(NodeTls.LaterAuthority.class);

    keys.announceCa(Instant.now());
    assertThat(keys.hasExposedPairingCa()).isFalse();
  }

  private static Certificate[] handshake(SSLContext client, NodeTls server) throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket listening =
            server.serving().getServerSocketFactory().createServerSocket(0, 1, loopback);
        SSLSocket socket =
            (SSLSocket)
                client.getSocketFactory().createSocket(loopback, listening.getLocalPort())) {
      Thread.ofVirtual()
          .start(() -> {
            try (Socket accepted = listening.accept()) {
              var unused = accepted.getInputStream().read();
            } catch (IOException refused) {
              // The client reports it.
            }
          });
      socket.setSSLParameters(NodeTls.askingParameters(client));
      socket.startHandshake();
      return socket.getSession().getPeerCertificates();
    }
  }
}
