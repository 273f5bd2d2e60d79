package org.quorate.cluster.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.cluster.pki.CertificateNames;
import org.quorate.testing.ShellScript;
import org.quorate.testing.Suite;
import org.quorate.testing.acme.LoopbackServer;
import org.quorate.testing.acme.Pebble;

/** The API nsupdate changes a zone of Debian's Knot DNS, in which Pebble finds the records. */
@Tag(Suite.FIREWALL)
class KnotUpdatesTest {
  private static final String SECRET = "dGhlIGtleSBvZiBhIHRlc3Qgem9uZSwgbm8g//NyZXQ=";

  @TempDir private Path directory;

  @Test
  void signedUpdatesAddAndRemoveOnlyTheirOwnValues() throws Exception {
    int port = LoopbackServer.freePort();
    try (var _ = knot(port);
        Pebble ca = new Pebble(directory, port, Duration.ofDays(90));
        OrderingNode node = new OrderingNode(directory, ca)) {
      await().ignoreExceptions().until(() -> records().size() == 1);
      String data =
          "NSUPDATE_SERVER=127.0.0.1\nNSUPDATE_SERVER_PORT=%d\nNSUPDATE_KEY=\"%s/key\"\n"
              .formatted(port, directory);
      node.addPlugin("asking", "nsupdate", data + "NSUPDATE_OPT=-v");
      node.addPlugin("told", "nsupdate", data + "NSUPDATE_ZONE=example.test");
      node.configure(
          "acmedomain0: a.b.example.test,plugin=asking",
          "acmedomain1: *.a.b.example.test,plugin=told");
      assertThatThrownBy(node::order).hasMessageContaining("tsig-keygen");
      key("acme", "A".repeat(44));
      assertThatThrownBy(node::order).hasMessageContaining("BADSIG");
      key("unknown", SECRET);
      // Debian 13's Knot gives no TSIG error for an unknown key.
      assertThatThrownBy(node::order)
          .hasMessageMatching(".* (BADKEY|NOTAUTH): check the TSIG key.*");

      key("acme", SECRET);
      List<String> published = new ArrayList<>();
      node.whilePublished = () -> published.addAll(assertDoesNotThrow(this::records));
      node.order();
      assertThat(published)
          .as("no cache has the first value when the second is validated")
          .filteredOn(line -> !line.contains("another node"))
          .hasSize(2)
          .allMatch(line -> line.contains(" 5 TXT "));
      assertThat(CertificateNames.of(node.certificate()))
          .containsOnly("a.b.example.test", "*.a.b.example.test");
      assertThat(records()).singleElement().asString().contains("another node");
      assertThat(node.log.toString()).contains("NSUPDATE_OPT has no effect").doesNotContain(SECRET);

      node.configure("acmedomain0: elsewhere.test,plugin=told");
      assertThatThrownBy(node::order).hasMessageContaining("NOTZONE");
    }
  }

  private void key(String name, String secret) throws IOException {
    Files.writeString(
        directory.resolve("key"),
        "# for ACME\nkey \"%s\" {\n\talgorithm hmac-sha256;\n\tsecret \"%s\";\n};\n"
            .formatted(name, secret));
  }

  private List<String> records() throws Exception {
    return ShellScript.sh(directory, "/usr/sbin/knotc -c knot.conf zone-read example.test")
        .lines()
        .filter(line -> line.contains("TXT"))
        .toList();
  }

  private LoopbackServer knot(int port) throws IOException {
    Files.writeString(
        directory.resolve("example.test.zone"),
        """
        @ 60 SOA ns admin 1 60 60 600 60
        @ 60 NS ns
        ns 60 A 127.0.0.1
        _acme-challenge.a.b 60 TXT "another node"
        """);
    Files.writeString(
        directory.resolve("knot.conf"),
        """
        server:
          rundir: %1$s
          listen: 127.0.0.1@%2$d
        database:
          storage: %1$s
        key:
          - id: acme
            algorithm: hmac-sha256
            secret: %3$s
        acl:
          - id: acme
            key: acme
            action: update
        zone:
          - domain: example.test
            storage: %1$s
            acl: acme
        """
            .formatted(directory, port, SECRET));
    return new LoopbackServer(directory, List.of("/usr/sbin/knotd", "-c", "knot.conf"), port);
  }
}
