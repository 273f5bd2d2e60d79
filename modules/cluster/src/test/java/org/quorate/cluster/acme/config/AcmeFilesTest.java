package org.quorate.cluster.acme.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.security.KeyPair;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.cluster.pki.KeyPairs;
import org.quorate.cluster.pki.Pem;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.config.SectionConfig;
import org.quorate.model.json.JsonData;
import org.quorate.testing.Patience;
import org.quorate.testing.property.ForAll;
import org.quorate.testing.property.Property;
import org.quorate.tree.Tree;

class AcmeFilesTest {
  @TempDir private Path directory;

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a..test",
        "-a.test",
        "a.*.test",
        "192.0.2.1",
        "é.test",
        "plugin=own",
        "a.test,plugin=../x",
        "a.test,alias=a b",
        "a.test,colour=red"
      })
  void anInvalidDomainIsRefused(String value) {
    assertThat(AcmeOptions.problem("acmedomain0", value)).isPresent();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          *.a.test              | needs a DNS plugin
          a.test,alias=b.test   | needs a DNS plugin
          a.test,plugin=off     | not enabled on node n1
          a.test,plugin=others  | not enabled on node n1
          a.test,plugin=bare    | needs 'api'
          a.test,plugin=none    | plugin 'none' does not exist
          domain=First.test     | configured twice
          a.test                | account 'own' does not exist
          """)
  void anOrderThatCannotSucceedIsRefused(String domain, String reason) throws IOException {
    try (Tree tree = new Tree(directory, Patience.LIMIT)) {
      tree.directories("priv/acme");
      tree.write(
          PluginFile.PATH,
          "dns: off\n\tapi cf\n\tdisable\n\ndns: others\n\tapi cf\n\tnodes n2,n11\n\ndns: bare\n");
      assertThatThrownBy(() ->
              OrderPlan.read(
                  tree,
                  new NodeName("n1"),
                  AcmeOptions.of(
                      Map.of("acme", "account=own,domains=first.test", "acmedomain3", domain))))
          .hasMessageContaining(reason);
    }
  }

  @Test
  void maskedDataIsKeptOnlyIfItComesBackUnchanged() throws IOException {
    try (Tree tree = new Tree(directory, Patience.LIMIT)) {
      PluginEditor editor = new PluginEditor(tree, (file, edit) -> edit.call(), _ -> {});
      editor.add(
          "dns",
          "own",
          Map.of("api", "cf", "data", base64("# was hunter1\nexport CF_Token='hunter2'\n")));
      String shown = editor.read().row("own", false).data();
      assertThat(shown).isEqualTo("CF_Token=" + Secret.MASK + "\n");
      editor.update("own", Map.of("data", base64(shown)), List.of(), Optional.empty());
      assertThatThrownBy(() ->
              editor.update(
                  "own", Map.of("data", base64(shown + "URL=other")), List.of(), Optional.empty()))
          .isInstanceOf(Refused.class);
      assertThat(editor.read().plugin("own").dns().orElseThrow().data().variables())
          .isEqualTo(Map.of("CF_Token", "hunter2"));
    }
  }

  @Test
  void anAccountKeepsUnknownMembersAndShowsNoKey() {
    KeyPair key = KeyPairs.rsa(KeyPairs.NODE_BITS);
    String text =
        JsonData.mapper()
            .writeValueAsString(
                Map.of(
                    "directory",
                    "d",
                    "location",
                    "l",
                    "pem",
                    Pem.write(key.getPrivate()),
                    "other",
                    7));
    AcmeAccount account =
        AcmeAccount.parse(text).orElseThrow().withDetails("{\"status\":\"valid\"}");
    assertThat(account.key().getPublic()).isEqualTo(key.getPublic());
    assertThat(account.text()).contains("\"other\"");
    assertThat(account.row().toString()).contains("valid").doesNotContain("PRIVATE");
    assertThat(AcmeAccount.parse(text.substring(0, text.length() / 2))).isEmpty();
  }

  @Property(tries = 300)
  void anyTextIsReadOrRefusedWithoutQuotingSecrets(@ForAll String text) {
    assertThat(AcmeAccount.parse(text)).isEmpty();
    String domain = "a" + text + ".test";
    if (AcmeOptions.problem("acmedomain0", domain).isEmpty()) {
      assertThat(AcmeOptions.of(Map.of("acmedomain0", domain)).domains().getFirst().recordName())
          .matches("[a-z0-9_.-]+");
    }
    for (String data : List.of(text, base64("A=hunter2" + text), base64(text + " hunter2"))) {
      PluginFile file = new PluginFile(SectionConfig.parse("dns: own\n\tapi cf\n\tdata " + data));
      assertThat(file.notices() + file.row("own", false).data()).doesNotContain("hunter2");
    }
  }
}
