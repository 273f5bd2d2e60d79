package org.quorate.api.readback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.ApiException;
import org.quorate.api.Verb;
import tools.jackson.databind.JsonNode;

/** Notes, tags and SSH keys of VMs and containers, in files that others wrote. */
class GuestTextTest {
  private static final String WRAPPED =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAw\nQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g user@host\n";

  @TempDir private Path directory;
  private ConfiguredNode node;
  private String guest = "";

  @BeforeEach
  void start() throws IOException {
    node = new ConfiguredNode(directory);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private Path guest(String type, String config) throws IOException {
    guest = "/nodes/node1/" + type + "/400";
    return node.write(
        "pve/nodes/node1/" + (type.equals("qemu") ? "qemu-server" : type) + "/400.conf", config);
  }

  private String shown(String path, String key) {
    return node.get(guest + path).path(key).asString("");
  }

  @ParameterizedTest
  @ValueSource(strings = {"qemu", "lxc"})
  void notesInAnOldLineAreDecodedReplacedAndRemoved(String type) throws IOException {
    String old = "description: Z%C3%BCrich%3A%0Aweb%20shop\nmemory: 96\n";
    Path file = guest(type, old);
    assertThat(shown("/config", "description")).isEqualTo("Zürich:\nweb shop\n");

    node.call(Verb.PUT, guest + "/config", Map.of("memory", "96"));
    assertThat(file).hasContent(old);
    node.call(Verb.PUT, guest + "/config", Map.of("description", "new"));
    assertThat(file).hasContent("#new\nmemory: 96\n");
    for (Map<String, String> removal :
        List.of(Map.of("description", ""), Map.of("delete", "description"))) {
      guest(type, old);
      node.call(Verb.PUT, guest + "/config", removal);
      assertThat(file).hasContent("memory: 96\n");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"qemu", "lxc"})
  void notesThatReplacedAnOldLineStayInEffect(String type) throws IOException {
    guest(type, "#new\ndescription: old\nmemory: 96\n");
    assertThat(shown("/config", "description")).isEqualTo("new\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"qemu", "lxc"})
  void aSnapshotHasItsOwnNotes(String type) throws IOException {
    Path file =
        guest(type, "#guest\nmemory: 96\n\n[one]\ndescription: a%3A b\nmemory: 96\nsnaptime: 1\n");
    assertThat(shown("/snapshot/one/config", "description")).isEqualTo("a: b\n");
    assertThat(node.get(guest + "/snapshot").findValuesAsString("description")).contains("a: b\n");
    assertThat(
            node.call(Verb.GET, guest + "/config", Map.of("snapshot", "one"))
                .path("description")
                .asString())
        .isEqualTo("a: b\n");

    node.call(Verb.PUT, guest + "/snapshot/one/config", Map.of("description", ""));

    assertThat(file).hasContent("#guest\nmemory: 96\n\n[one]\nmemory: 96\nsnaptime: 1\n");
  }

  @ParameterizedTest
  @ValueSource(strings = {"qemu", "lxc"})
  void pendingHasEveryKeyOfTheConfiguration(String type) throws IOException {
    guest(
        type,
        "#notes\nmemory: 96\nnovel: 1\ntags: a\n"
            + (type.equals("lxc") ? "lxc.cap.drop: mknod\n" : ""));
    JsonNode config = node.get(guest + "/config");
    JsonNode pending = node.get(guest + "/pending");
    assertThat(pending.findValuesAsString("key"))
        .containsExactlyInAnyOrderElementsOf(config.propertyNames())
        .contains("description");
    pending.forEach(
        row -> assertThat(row.path("value")).isEqualTo(config.path(row.path("key").asString())));
  }

  @ParameterizedTest
  @ValueSource(strings = {"qemu", "lxc"})
  void storedTagsMayHaveAnyCharacterAndNewOnesMayNot(String type) throws IOException {
    Path file = guest(type, "memory: 96\ntags: a,<b>x</b> grün\n");
    node.call(Verb.PUT, guest + "/config", Map.of("memory", "128"));
    assertThat(shown("/config", "tags"))
        .isEqualTo("a;<b>x</b>;grün")
        .isEqualTo(shown("/status/current", "tags"));
    assertThat(node.get("/cluster/resources").findValuesAsString("tags"))
        .containsExactly("a;<b>x</b>;grün");

    for (String wrong : List.of("<b>x</b>", "a\u2028b", "ok;-a", "a=b")) {
      assertThatThrownBy(() -> node.call(Verb.PUT, guest + "/config", Map.of("tags", wrong)))
          .isInstanceOfSatisfying(
              ApiException.class,
              error -> assertThat(error.errors().get("tags")).startsWith("invalid tag"));
    }
    node.call(Verb.PUT, guest + "/config", Map.of("tags", ";"));
    assertThat(file).hasContent("memory: 128\n");
  }

  @Test
  void aKeyThatWasBrokenIntoTwoLinesIsRefused() {
    assertThatThrownBy(
            () -> node.call(Verb.PUT, "/nodes/node1/qemu/101/config", Map.of("sshkeys", WRAPPED)))
        .isInstanceOfSatisfying(
            ApiException.class,
            error -> assertThat(error.errors().get("sshkeys")).startsWith("line 1 of sshkeys"));
    assertThatThrownBy(() ->
            node.call(
                Verb.POST,
                "/nodes/node1/lxc",
                Map.of(
                    "vmid",
                    "401",
                    "ostemplate",
                    "local:vztmpl/a.tar.zst",
                    "ssh-public-keys",
                    WRAPPED)))
        .isInstanceOfSatisfying(
            ApiException.class, error -> assertThat(error.status()).isEqualTo(400))
        .hasMessageContaining("line 1 of ssh-public-keys");
  }
}
