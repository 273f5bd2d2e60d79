package org.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.local.LocalCalls;
import org.quorate.model.Message;

/** {@code pvecm} as administrators type it. */
class PvecmTest {
  private static final String FINGERPRINT = "AB" + ":AB".repeat(31);
  private static final String TOKEN = "0f".repeat(32);

  private static final List<Method> TABLE =
      List.of(
          method(
              Verb.POST,
              "/cluster/config/join",
              Parameters.builder()
                  .required("hostname", Type.text(1, 255), "")
                  .required("fingerprint", Type.text(1, 255), "")
                  .optional("password", Type.text(128), "")
                  .optional("token", Type.text(64), "")
                  .pattern("link[0-7]", Type.text(512), "")
                  .build()),
          method(Verb.POST, "/cluster/quorate/join-token", Parameters.none()));

  private static Method method(Verb verb, String path, Parameters parameters) {
    return new Method(
        verb, path, "Does it.", parameters, Permission.rootOnly(), Target.ANY_NODE, call -> null);
  }

  private static Terminal terminal(LocalCalls answers) {
    return new Terminal(TABLE, answers);
  }

  private static String information(String more) {
    return Base64.getEncoder()
        .encodeToString(
            ("{\"ipAddress\":\"10.0.1.1\",\"fingerprint\":\"" + FINGERPRINT + "\"" + more + "}")
                .getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void aNodeJoinsWithAMembersAddressPasswordAndFingerprint() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    terminal.typed = "correct horse";
    assertThat(
            terminal.run(
                "pvecm", "add", "10.0.1.1", "-link0", "10.0.1.2", "--fingerprint", FINGERPRINT))
        .isZero();
    assertThat(terminal.called)
        .containsExactly(
            "GET /cluster/quorate/join {}",
            "POST /cluster/config/join {fingerprint="
                + FINGERPRINT
                + ", hostname=10.0.1.1, link0=10.0.1.2, password=correct horse}");
  }

  @Test
  void theJoinInformationNamesMemberAndFingerprint() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    terminal.typed = "correct horse";
    assertThat(terminal.run("pvecm", "add", information(""))).isZero();
    assertThat(terminal.called.getLast())
        .contains("hostname=10.0.1.1", FINGERPRINT, "password=correct horse");
  }

  @Test
  void aTokenComesThroughAPipeAndNobodyIsAskedForAPassword() {
    Terminal terminal = terminal((verb, path, parameters) -> null);
    terminal.typed = information(",\"quorateToken\":\"" + TOKEN + "\"") + "\n";
    assertThat(terminal.run("pvecm", "add", "-", "--use_ssh")).isZero();
    assertThat(terminal.called.getLast()).contains("token=" + TOKEN).doesNotContain("password");
    assertThat(terminal.complained())
        .startsWith("WARN: option 'use_ssh' has no effect")
        .hasLineCount(1);
  }

  @Test
  void aNodeThatIsInAClusterHearsOfItFirst() {
    Terminal terminal =
        terminal((verb, path, parameters) -> {
          throw ApiException.failed(Message.verbatim("this node is in the cluster 'demo' already"));
        });
    assertThat(terminal.run("pvecm", "add", "10.0.1.1")).isEqualTo(255);
    assertThat(terminal.complained()).contains("'demo' already").doesNotContain("password");
  }

  @Test
  void aPipeCarriesNothingButTheToken() {
    Terminal terminal = terminal((verb, path, parameters) -> Map.of("information", "abc"));
    assertThat(terminal.run("pvecm", "join-token")).isZero();
    assertThat(terminal.shown()).isEqualTo("abc\n");
  }

  @Test
  void aKeyIsMadeForRootAloneAndNeverOverwritten(@TempDir Path directory) throws IOException {
    Path key = directory.resolve("authkey");
    Terminal terminal = terminal((verb, path, parameters) -> null);
    assertThat(terminal.run("pvecm", "keygen", key.toString())).isZero();
    assertThat(Files.size(key)).isEqualTo(256);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
        .isEqualTo("r--------");
    byte[] made = Files.readAllBytes(key);
    assertThat(terminal.run("pvecm", "keygen", key.toString())).isEqualTo(255);
    assertThat(Files.readAllBytes(key)).isEqualTo(made);
  }

  @Test
  void oldOptionsAreTakenInEachSpelling() {
    Terminal terminal = terminal((verb, path, parameters) -> List.of("pve-ssl.pem"));
    assertThat(terminal.run("pvecm", "updatecerts", "-silent", "--unmerge_known_hosts")).isZero();
    assertThat(terminal.called).isEmpty();
    assertThat(terminal.run("pvecm", "updatecerts", "--force", "1")).isZero();
    assertThat(terminal.called).containsExactly("POST /nodes/node1/quorate/certificate {}");
    assertThat(terminal.shown()).isEqualTo("wrote pve-ssl.pem\n");
    assertThat(terminal.run("pvecm", "updatecerts", "--renew-authority")).isZero();
    assertThat(terminal.called.getLast()).isEqualTo("POST /cluster/quorate/authority {}");
    assertThat(
            terminal.run(
                "pvecm", "mtunnel", "-migration_network", "10.0.0.0/8", "--get-migration-ip"))
        .isEqualTo(255);
    assertThat(terminal.complained()).contains("/etc/pve/nodes/node1/qemu-server/", "qm migrate");
  }
}
