package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.quorate.api.rest.Accounts.API;
import static org.quorate.api.rest.Accounts.form;
import static org.quorate.api.rest.Accounts.ok;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.ApiException;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.api.console.ConsoleTarget;
import org.quorate.api.console.ConsoleTicket;
import org.quorate.model.UserId;
import org.quorate.testing.Suite;

/** One account cannot use up what all accounts share. */
class UserLimitsTest {
  private static final UserId ANNA = UserId.parse("anna@pve");
  private static final UserId BERT = UserId.parse("bert@pve");
  private static final String TOKENS = API + "/access/users/anna@pve/token/";
  private static final ConsoleTarget SCREEN = new ConsoleTarget.Screen(Path.of("unused"));

  private final CountDownLatch end = new CountDownLatch(1);
  private final Semaphore waiting = new Semaphore(0);
  @TempDir private Path directory;
  private TestNode node;
  private Accounts accounts;

  @BeforeEach
  void start() throws IOException {
    MethodSet longPoll =
        () ->
            List.of(
                new Method(
                    Verb.GET,
                    "/wait",
                    "Answers when the test ends.",
                    Parameters.none(),
                    Permission.anyUser(),
                    call -> {
                      waiting.release();
                      end.await();
                      return null;
                    }));
    node = new TestNode("one", directory.resolve("pve"), directory, longPoll);
    accounts = new Accounts(node, directory.resolve("pve"));
    accounts.create(ANNA.toString());
    accounts.create(BERT.toString());
  }

  @AfterEach
  void stop() {
    end.countDown();
    await().until(() -> node.tasks.active().isEmpty());
    node.close();
  }

  @Test
  void theNumberOfTokensIsLimited() {
    for (int i = 0; i < 99; i++) {
      accounts.token("anna@pve", "t" + i);
    }
    RawHttps anna = accounts.session("anna@pve");
    ok(anna.send("POST", TOKENS + "last", ""));
    assertThat(anna.send("POST", TOKENS + "more", "").body()).contains("100 API tokens");
    ok(anna.send("PUT", TOKENS + "last", "comment=changed"));
  }

  @Test
  void theBytesOfTokensAreLimitedWhenCreatedAndWhenChanged() throws IOException {
    RawHttps anna = accounts.session("anna@pve");
    String comment = form("comment", "%".repeat(4096));
    ok(anna.send("POST", TOKENS + "t1", comment));
    ok(anna.send("POST", TOKENS + "t2", comment));
    assertThat(anna.send("POST", TOKENS + "t3", comment).body()).contains("32 KiB");
    ok(anna.send("POST", TOKENS + "t3", ""));
    assertThat(anna.send("PUT", TOKENS + "t3", comment).body()).contains("32 KiB");
    assertThat(Files.size(accounts.etcPve().resolve("user.cfg"))).isLessThan(33 << 10);
  }

  @Test
  void theLastPartOfUserCfgIsKeptForAdministrators() throws IOException {
    Path users = accounts.etcPve().resolve("user.cfg");
    Files.writeString(users, Files.readString(users) + "#" + "x".repeat(970 << 10) + "\n");
    assertThat(accounts.session("anna@pve").send("POST", TOKENS + "t1", "").body())
        .contains("960 KiB");
    accounts.create("carl@pve");
  }

  @Test
  void theBytesOfSecondFactorsAreLimited() throws IOException {
    RawHttps anna = accounts.session("anna@pve");
    String key =
        "{\"type\":\"webauthn\",\"id\":\"k\",\"description\":\"\",\"domain\":\"d\",\"credential\":\"%s\"}";
    accounts.write(
        "priv/quorate-tfa.json", "{\"anna@pve\":[" + key.formatted("A".repeat(16_000)) + "]}");
    String recovery = form("type", "recovery", "password", TestNode.PASSWORD);
    assertThat(anna.send("POST", API + "/access/tfa/anna@pve", recovery).body()).contains("16 KiB");
    accounts.onHost(Verb.DELETE, "/access/tfa/anna@pve/k");
    ok(anna.send("POST", API + "/access/tfa/anna@pve", recovery));
  }

  private void startTask(UserId user) {
    node.tasks.start("work", "", user, log -> end.await());
  }

  @Test
  void tasksAreLimitedPerUserAndRootHasItsOwn() {
    for (int i = 0; i < 100; i++) {
      startTask(ANNA.withToken("t" + i));
    }
    assertThatThrownBy(() -> startTask(ANNA)).hasMessageContaining("100 tasks");
    for (UserId other : List.of(BERT, UserId.parse("carl@pve"), UserId.ROOT.withToken("ci"))) {
      for (int i = 0; i < 100; i++) {
        startTask(other);
      }
    }
    assertThatThrownBy(() -> startTask(UserId.parse("dora@pve"))).hasMessageContaining("400 tasks");
    startTask(UserId.ROOT);
  }

  private ConsoleTicket promise(UserId user) {
    return node.consoles.issue("/nodes/one", user, SCREEN);
  }

  @Test
  void consoleTicketsAreLimitedPerUserAndSomeAreKeptForRoot() {
    for (int i = 0; i < 25; i++) {
      promise(ANNA.withToken("t" + i));
    }
    assertThatThrownBy(() -> promise(ANNA)).hasMessageContaining("25 unused console tickets");
    for (int i = 25; i < 90; i++) {
      promise(new UserId("u" + i, "pve"));
    }
    assertThatThrownBy(() -> promise(BERT)).isInstanceOf(ApiException.class);
    promise(UserId.ROOT);
  }

  @Test
  void openConsolesAreLimitedPerUser() {
    RawHttps anna = accounts.session("anna@pve");
    accounts.onHost(
        Verb.PUT, "/access/acl", "path", "/", "users", "anna@pve", "roles", "PVESysAdmin");
    for (int i = 0; i < 50; i++) {
      Map<?, ?> offer = ok(anna.send("POST", API + "/nodes/one/termproxy", ""));
      node.consoles.take("/nodes/one", ANNA, (int) offer.get("port"), (String) offer.get("ticket"));
    }
    RawHttps.Reply refused = anna.send("POST", API + "/nodes/one/termproxy", "");
    node.tasks.active().forEach(task -> node.tasks.stop(task.upid()));
    assertThat(refused.body()).contains("50 consoles");
    await().until(() -> node.tasks.active().isEmpty());
    promise(ANNA);
  }

  @Test
  @Tag(Suite.SLOW)
  void requestsInProgressAreLimitedPerUser() throws InterruptedException {
    RawHttps anna = accounts.session("anna@pve");
    RawHttps token = accounts.withToken("anna@pve!ci", accounts.token("anna@pve", "ci"));
    try (ExecutorService clients = Executors.newVirtualThreadPerTaskExecutor()) {
      try {
        for (int i = 0; i < 200; i++) {
          var unused = clients.submit(() -> token.get(API + "/wait"));
          waiting.acquire();
        }
        assertThat(anna.get(API + "/access").status()).isEqualTo(429);
        ok(accounts.session("bert@pve").get(API + "/access"));
      } finally {
        end.countDown();
      }
    }
    await().until(() -> anna.get(API + "/access").status() == 200);
  }

  @Test
  void repeatedKeysCountAsParameters() {
    RawHttps.Reply reply = node.client().send("POST", API + "/access/ticket", "a&".repeat(2049));
    assertThat(reply.body()).contains("The request exceeds the limit of 2048 parameters");
  }

  @Test
  void theFieldsOfAMultipartFormAreLimitedTogether() {
    String field =
        "--b\r\nContent-Disposition: form-data; name=\"a\"\r\n\r\n" + "x".repeat(60_000) + "\r\n";
    RawHttps form = node.client().with("Content-Type", "multipart/form-data; boundary=b");
    String body = field.repeat(10) + "--b--\r\n";
    assertThat(form.send("POST", API + "/access/ticket", body).body()).contains("too large");
    assertThat(form.loggedIn(node).send("POST", API + "/access/groups", body).body())
        .contains("512 KiB");
  }

  @Test
  void aBodyWithoutALoginIsSmall() {
    String large = "a=" + "x".repeat(65 << 10);
    assertThat(node.client().send("POST", API + "/access/ticket", large).body())
        .contains("too large");
    assertThat(accounts.session("anna@pve").send("POST", TOKENS + "t1", large).status())
        .isEqualTo(400);

    // The longest values that a login takes, with every character percent-encoded.
    RawHttps.Reply longest =
        accounts.login("anna@pve", "%".repeat(4096), "tfa-challenge", "%".repeat(16_384));
    assertThat(longest.status()).isEqualTo(401);
  }

  @Test
  void aNestedJsonValueIsRefusedBeforeTheRestIsRead() {
    RawHttps json = node.client().with("Content-Type", "application/json");
    for (String body : List.of("{\"a\":[[ never read", "{\"a\":{ never read")) {
      assertThat(json.send("POST", API + "/access/ticket", body).body()).contains("nested value");
    }
  }
}
