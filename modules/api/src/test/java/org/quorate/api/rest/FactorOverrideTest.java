package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.quorate.api.rest.Accounts.ok;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.Verb;

/** Removing a factor of Proxmox VE does not hide the ones that the user enrols there later. */
class FactorOverrideTest {
  private static final String ANNA = "anna@pve";
  private static final String FACTORS = "/access/tfa/" + ANNA;
  private static final String ENTRY =
      "{\"totp\":[{\"id\":\"%s\",\"entry\":\"otpauth://totp/x?secret=GEZDGNBVGY3TQOJQ\"}]}";

  @TempDir private Path directory;
  private TestNode node;
  private Accounts accounts;

  @BeforeEach
  void start() throws IOException {
    node = new TestNode("one", directory.resolve("pve"), directory);
    accounts = new Accounts(node, directory.resolve("pve"));
    accounts.create(ANNA);
    enrol("old", "old");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private void enrol(String annas, String berts) throws IOException {
    accounts.write(
        "priv/tfa.cfg",
        "{\"users\":{\"anna@pve\":%s,\"bert@pve\":%s}}"
            .formatted(ENTRY.formatted(annas), ENTRY.formatted(berts)));
  }

  private boolean passwordSuffices() {
    RawHttps.Reply reply = accounts.login(ANNA);
    return reply.status() == 200 && !ok(reply).containsKey("NeedTFA");
  }

  private void override(String how) throws IOException {
    switch (how) {
      case "deleted" -> accounts.onHost(Verb.DELETE, FACTORS + "/old");
      case "disabled" -> accounts.onHost(Verb.PUT, FACTORS + "/old", "enable", "0");
      case "user recreated" -> {
        accounts.onHost(Verb.DELETE, "/access/users/" + ANNA);
        accounts.create(ANNA);
      }
      default -> accounts.write("priv/quorate-tfa.json", "{\"anna@pve\":[]}");
    }
    assertThat(passwordSuffices()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "disabled", "user recreated", "by the released version"})
  void aLaterFactorCounts(String how) throws IOException {
    override(how);
    enrol("old", "new");
    assertThat(passwordSuffices()).as("another user's change").isTrue();

    enrol("new", "new");
    assertThat(ok(accounts.login(ANNA)).get("NeedTFA")).isEqualTo(1);
    assertThat(accounts.onHost(Verb.GET, FACTORS).toString()).contains("id=new");

    accounts.onHost(Verb.DELETE, FACTORS + "/new");
    assertThat(passwordSuffices()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"deleted", "disabled", "user recreated", "by the released version"})
  void laterKeysCount(String how) throws IOException {
    override(how);
    accounts.onHost(Verb.PUT, "/access/users/" + ANNA, "keys", "GEZDGNBVGY3TQOJQ");
    assertThat(passwordSuffices()).isFalse();
    accounts.onHost(Verb.PUT, "/access/users/" + ANNA, "keys", "");
    assertThat(passwordSuffices()).isTrue();
  }

  @Test
  void theKeysOfANewUserCount() {
    accounts.onHost(Verb.DELETE, "/access/users/" + ANNA);
    accounts.onHost(
        Verb.POST, "/access/users", "userid", ANNA, "password", TestNode.PASSWORD, "keys", "ABCD");
    assertThat(passwordSuffices()).isFalse();
  }
}
