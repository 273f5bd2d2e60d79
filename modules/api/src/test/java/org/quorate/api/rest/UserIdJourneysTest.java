package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.quorate.api.rest.Accounts.API;
import static org.quorate.api.rest.Accounts.encoded;
import static org.quorate.api.rest.Accounts.form;
import static org.quorate.api.rest.Accounts.ok;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.model.Upid;
import org.quorate.model.UserId;
import org.quorate.testing.Seeds;
import org.quorate.testing.Suite;

/**
 * A user id names the same user after every round trip through text, whatever characters it has.
 */
class UserIdJourneysTest {
  /** All printable ASCII punctuation that a new user's name may have, and text beyond ASCII. */
  private static final int[] ALPHABET =
      "a61!\"#$%&'()*+-.<=>?@[\\]^_`{|}~üß\u00a0\u3000\u200b名😀".codePoints().toArray();

  @TempDir private static Path directory;
  private static TestNode one;
  private static TestNode two;
  private static Accounts accounts;

  @BeforeAll
  static void start() throws IOException {
    MethodSet methods =
        () ->
            List.of(
                new Method(
                    Verb.POST,
                    "/nodes/{node}/work",
                    "Starts a task.",
                    Parameters.none(),
                    Permission.anyUser(),
                    call -> call.tasks().start("work", "", call.user(), log -> {}).toString()));
    Path etcPve = directory.resolve("pve");
    one = new TestNode("one", etcPve, directory, methods);
    two = new TestNode("two", etcPve, directory, methods);
    one.peers.put(two.name, two.address());
    accounts = new Accounts(one, etcPve);
    accounts.create("admin@pve");
    accounts.onHost(
        Verb.PUT, "/access/acl", "path", "/", "users", "admin@pve", "roles", "Administrator");
    accounts.onHost(Verb.POST, "/access/groups", "groupid", "all");
  }

  @AfterAll
  static void stop() {
    one.close();
    two.close();
  }

  static Stream<String> names() {
    Set<String> names =
        new LinkedHashSet<>(
            List.of(
                "%61dmin",
                "50%off",
                "%2561dmin",
                "a+b=c",
                "\"q\"\\",
                "jürgen",
                "!tfa!x",
                "@all",
                "admin@pve!x",
                "名".repeat(60),
                "😀".repeat(30)));
    Random random = new Random(Seeds.ofRun());
    while (names.size() < 24) {
      StringBuilder name = new StringBuilder("u");
      random.ints(12, 0, ALPHABET.length).forEach(i -> name.appendCodePoint(ALPHABET[i]));
      names.add(name.toString());
    }
    return names.stream();
  }

  @ParameterizedTest
  @MethodSource("names")
  @Tag(Suite.SLOW)
  void everyJourneyKeepsTheUser(String name) {
    String user = name + "@pve";
    String path = "/access/users/" + encoded(user);
    accounts.create(user);
    accounts.onHost(Verb.PUT, path, "groups", "all");
    accounts.onHost(Verb.PUT, "/access/acl", "path", "/sdn", "users", user, "roles", "PVESDNUser");
    assertThat((List<?>) accounts.onHost(Verb.GET, "/access/acl"))
        .map(row -> ((Map<?, ?>) row).get("type") + " " + ((Map<?, ?>) row).get("ugid"))
        .contains("user " + user);

    Map<?, ?> login = ok(accounts.login(user));
    String ticket = (String) login.get("ticket");
    RawHttps browser = accounts.session(login);
    assertThat(ticket).doesNotStartWith("PVE:!tfa!");
    assertThat(ok(browser.get(API + path)).get("groups")).isEqualTo(List.of("all"));
    assertThat(ok(accounts.login(user, ticket)).get("username")).isEqualTo(user);
    startsTasksAs(browser, user);
    startsTasksAs(browser.with("Cookie", "PVEAuthCookie=" + ticket), user);

    String secret = accounts.token(user, "ci");
    startsTasksAs(accounts.withToken(user + "!ci", secret), user + "!ci");

    Map<?, ?> keys =
        (Map<?, ?>) accounts.onHost(Verb.POST, "/access/tfa/" + encoded(user), "type", "recovery");
    String half = (String) ok(accounts.login(user)).get("ticket");
    String key = "recovery:" + ((List<?>) keys.get("recovery")).getFirst();
    assertThat(ok(accounts.login(user, key, "tfa-challenge", half)).get("username"))
        .isEqualTo(user);
  }

  /** On the other node, so that the id travels in a header, a UPID, a URL and the task files. */
  private static void startsTasksAs(RawHttps client, String caller) {
    RawHttps.Reply started = client.send("POST", API + "/nodes/two/work", "");
    ok(started);
    Upid upid = Upid.parse((String) started.data());
    assertThat(upid.user()).as(Seeds.replay(UserIdJourneysTest.class)).isEqualTo(caller);
    await()
        .pollDelay(java.time.Duration.ZERO)
        .until(() -> two.tasks.archive().stream().anyMatch(row -> row.upid().equals(upid)));
    Map<?, ?> status =
        ok(client.get(API + "/nodes/two/tasks/" + encoded(upid.toString()) + "/status"));
    assertThat(status.get("exitstatus")).isEqualTo("OK");
    assertThat(status.get("user")).isEqualTo(UserId.parse(caller).owner().toString());
  }

  @Test
  void aUserDoesNotOwnTheTasksOfAUserWhoseNameLooksLikeHisToken() {
    accounts.create("eve@pve");
    Upid other = one.tasks.start("work", "", UserId.parse("eve@pve!x@pve"), log -> {});
    String path = API + "/nodes/one/tasks/" + encoded(other.toString()) + "/status";
    assertThat(accounts.session("eve@pve").get(path).status()).isEqualTo(403);
  }

  /** Each would be read back from user.cfg or shadow.cfg as admin@pve or as another user. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "\\u2003admin",
        "\\ufeffadmin",
        "admin@pve,\\u2028",
        "admin@pve;\\u0085",
        "\\ud800"
      })
  void namesThatFilesCannotHoldAreRefused(String jsonName) {
    RawHttps root = one.client().loggedIn(one).with("Content-Type", "application/json");
    String body = "{\"userid\":\"" + jsonName + "@pve\"}";
    assertThat(root.send("POST", API + "/access/users", body).status()).isEqualTo(400);
  }

  @ParameterizedTest
  @ValueSource(strings = {"old@pve", "%6Fld@pve", "öld@pve"})
  void aTicketOfAnEarlierReleaseNamesItsOwnUser(String user)
      throws IOException, GeneralSecurityException {
    accounts.create(user);
    String data = String.format("PVE:%s:%08X", user, one.sessions.now());
    Signature signature = Signature.getInstance("SHA1withRSA");
    signature.initSign(new ClusterKeys(accounts.etcPve()).ticketKeys().signing());
    signature.update(data.getBytes(StandardCharsets.UTF_8));
    String ticket = data + "::" + Base64.getEncoder().encodeToString(signature.sign());
    assertThat(one.sessions.user(ticket)).hasToString(user);
  }

  @Test
  void aUserNameCannotPutAnotherAddressIntoTheFailureLog() {
    String name = "authentication failure; rhost=192.0.2.1 user=x msg=y";
    one.client().send("POST", API + "/access/ticket", form("username", name, "password", "x"));
    assertThat(one.failures.getLast()).containsOnlyOnce(" rhost=");
  }
}
