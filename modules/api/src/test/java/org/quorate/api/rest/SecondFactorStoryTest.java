package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.access.tfa.Totp;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Verb;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import tools.jackson.databind.json.JsonMapper;

/** Tests two-factor logins as browsers and scripts perform them. */
class SecondFactorStoryTest {
  private static final String ACCESS = "/api2/json/access";
  private static final Totp APP = new Totp(Secret.of("GEZDGNBVGY3TQOJQ"), "SHA1", 6, 30);
  private static final String SHOWN = "otpauth://totp/anna?secret=" + APP.secret().reveal();

  /** The pattern that fail2ban's filter for Proxmox VE has matched since it was published. */
  private static final Pattern FAIL2BAN =
      Pattern.compile("authentication failure; rhost=(\\S+) user=.* msg=.*");

  @TempDir private Path directory;
  private TestNode node;
  private RawHttps root;

  @BeforeEach
  void start() throws IOException {
    node = new TestNode("node1", directory.resolve("pve"), directory.resolve("log"));
    root = node.client().loggedIn(node);
    done(root.send("POST", ACCESS + "/users", form("userid", "anna@pve", "password", "password1")));
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static Map<?, ?> done(RawHttps.Reply reply) {
    assertThat(reply.status()).as(reply.body()).isEqualTo(200);
    return reply.data() instanceof Map<?, ?> map ? map : Map.of();
  }

  private static String form(String... pairs) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < pairs.length; i += 2) {
      out.append(out.isEmpty() ? "" : "&")
          .append(pairs[i])
          .append('=')
          .append(URLEncoder.encode(pairs[i + 1], StandardCharsets.UTF_8));
    }
    return out.toString();
  }

  /** The TOTP code that many time steps from now; each is valid once. */
  private static String code(int steps) {
    return APP.code(Instant.now().getEpochSecond() / APP.period() + steps);
  }

  private RawHttps.Reply login(String password, String... more) {
    String login = form("username", "anna@pve", "password", password);
    return node.client().send("POST", ACCESS + "/ticket", login + "&" + form(more));
  }

  private void addApp() {
    String app = form("type", "totp", "totp", SHOWN, "value", code(0), "description", "phone");
    assertThat(root.send("POST", ACCESS + "/tfa/anna@pve", app.replace(code(0), "1")).status())
        .isEqualTo(400);
    done(root.send("POST", ACCESS + "/tfa/anna@pve", app));
  }

  @Test
  void theFirstAnswerOpensNothingAndTheSecondEverything() {
    addApp();
    Map<?, ?> half = done(login("password1"));
    assertThat(half.get("NeedTFA")).isEqualTo(1);
    String ticket = String.valueOf(half.get("ticket"));
    assertThat(ticket).startsWith("PVE:!tfa!%7B%22totp%22%3Atrue%7D:");
    assertThat(node.client().with("Cookie", "PVEAuthCookie=" + ticket).get(ACCESS).status())
        .isEqualTo(401);

    assertThat(login("totp:000000", "tfa-challenge", ticket).status()).isEqualTo(401);
    String right = "totp:" + code(0);
    Map<?, ?> whole = done(login(right, "tfa-challenge", ticket));
    assertThat(whole.get("NeedTFA")).isNull();
    RawHttps anna = node.client().with("Cookie", "PVEAuthCookie=" + whole.get("ticket"));
    assertThat(anna.get(ACCESS).status()).isEqualTo(200);
    assertThat(login(right, "tfa-challenge", ticket).status()).as("used").isEqualTo(401);
    // A partial ticket of one user is not valid for another.
    String other = form("username", "root@pam", "password", right, "tfa-challenge", ticket);
    assertThat(node.client().send("POST", ACCESS + "/ticket", other).status()).isEqualTo(401);
    assertThat(node.failures).isNotEmpty().allMatch(line -> FAIL2BAN.matcher(line).matches());
  }

  @Test
  void codesOnPaperOpenOnceAndTheirFileKeepsNoneOfThem() throws IOException {
    Map<?, ?> made = done(root.send("POST", ACCESS + "/tfa/anna@pve", "type=recovery"));
    List<?> codes = (List<?>) made.get("recovery");
    assertThat(codes).hasSize(10);
    String first = String.valueOf(codes.getFirst());
    assertThat(Files.readString(directory.resolve("pve/priv/quorate-tfa.json")))
        .contains("anna@pve")
        .doesNotContain(first, first.replace("-", ""));
    done(login("password1", "otp", first));
    assertThat(login("password1", "otp", first).status()).isEqualTo(401);
    done(login("password1", "otp", "recovery:" + codes.get(1)));
    assertThat(login("wrong password", "otp", String.valueOf(codes.get(2))).status())
        .isEqualTo(401);
  }

  private static String challenge(Object options) {
    Object inner = ((Map<?, ?>) options).get("publicKey");
    return String.valueOf(((Map<?, ?>) inner).get("challenge"));
  }

  private static Map<?, ?> asked(String half) {
    String json = URLDecoder.decode(half.split(":")[1].substring(5), StandardCharsets.UTF_8);
    return (Map<?, ?>) JsonMapper.shared().readValue(json, Map.class).get("webauthn");
  }

  @Test
  void aSecurityKeyOpensWhereItWasAddedAndEachAnswerOnce() throws Exception {
    String site = "https://node1.example.org:8006";
    SoftKey key = new SoftKey("node1.example.org");
    String add = ACCESS + "/tfa/anna@pve";
    String begun = String.valueOf(done(root.send("POST", add, "type=webauthn")).get("challenge"));
    String made = key.made(challenge(JsonMapper.shared().readValue(begun, Map.class)), site);
    String wish =
        form("type", "webauthn", "challenge", begun, "description", "ring", "value", made);
    done(root.send("POST", add, wish));
    assertThat(root.send("POST", add, wish).body()).contains("restart the registration");
    done(root.send("POST", add, "type=webauthn"));
    assertThat(root.send("POST", add, "type=webauthn&value={}").status()).isEqualTo(400);
    assertThat(root.get(add).data()).asString().contains("type=webauthn", "description=ring");

    String half = String.valueOf(done(login("password1")).get("ticket"));
    String challenge = challenge(asked(half));
    for (String wrong :
        List.of(
            key.answer("AAAA" + challenge.substring(4), site),
            key.answer(challenge, "https://node1.example.com:8006"),
            key.answer(challenge, "http://node1.example.org:8006"),
            new SoftKey("node1.example.org").answer(challenge, site),
            new SoftKey("other.example.org").answer(challenge, site),
            "{}",
            "{\"id\":7}",
            "")) {
      assertThat(login("webauthn:" + wrong, "tfa-challenge", half).status()).isEqualTo(401);
    }
    done(root.send("PUT", ACCESS + "/users/anna@pve/unlock-tfa", ""));
    String right = "webauthn:" + key.answer(challenge, site);
    assertThat(login(right).status()).as("without its question").isEqualTo(401);
    assertThat(done(login(right, "tfa-challenge", half)).get("NeedTFA")).isNull();
    assertThat(login(right, "tfa-challenge", half).status()).as("again").isEqualTo(401);
  }

  @Test
  void whoGuessesIsLockedOutUntilSomeoneUnlocks() {
    addApp();
    for (int i = 0; i < 8; i++) {
      assertThat(login("password1", "otp", "totp:000000").status()).isEqualTo(401);
    }
    assertThat(login("password1", "otp", code(0)).status()).isEqualTo(401);
    assertThat(node.failures.getLast()).contains("too many failed two-factor attempts");
    done(root.send("PUT", ACCESS + "/users/anna@pve/unlock-tfa", ""));
    done(login("password1", "otp", code(0)));
  }

  @Test
  void changingOnesOwnNeedsThePasswordAndDeletingAUserTakesThemAway() {
    Map<?, ?> data = done(login("password1"));
    RawHttps anna =
        node.client()
            .with("Cookie", "PVEAuthCookie=" + data.get("ticket"))
            .with("CSRFPreventionToken", String.valueOf(data.get("CSRFPreventionToken")));
    assertThat(anna.send("POST", ACCESS + "/tfa/anna@pve", "type=recovery").status())
        .isEqualTo(400);
    done(anna.send("POST", ACCESS + "/tfa/anna@pve", "type=recovery&password=password1"));
    assertThat(anna.send("POST", ACCESS + "/tfa/root@pam", "type=recovery").status())
        .isEqualTo(403);
    assertThat(anna.get(ACCESS + "/users/anna@pve/tfa").data())
        .isEqualTo(Map.of("types", List.of("recovery")));
    done(root.send("DELETE", ACCESS + "/users/anna@pve", null));
    assertThat(root.get(ACCESS + "/tfa").data()).isEqualTo(List.of());
  }

  /** The factors of Proxmox VE's users stay valid, whatever the file's format. */
  @Test
  void factorsOfProxmoxVeCountUntilTheyAreChangedHere() throws IOException {
    Path file = Files.createDirectories(directory.resolve("pve/priv")).resolve("tfa.cfg");
    String app = "{\"id\":\"a-1\",\"description\":\"phone\",\"created\":7}";
    for (String text :
        List.of(
            "{\"users\":{\"anna@pve\":{\"totp\":[{\"about\":%s,\"uri\":\"%s\"}],\"u2f\":[]}}}",
            "{\"anna@pve\":[[%s,\"%s\"]]}")) {
      Files.writeString(file, text.formatted(app, SHOWN));
      assertThat(done(login("password1")).get("NeedTFA")).isEqualTo(1);
    }
    done(login("password1", "otp", code(0)));
    Files.writeString(file, "{\"users\":{\"anna@pve\":{\"webauthn\":[{\"id\":\"k\"}]}}}");
    assertThat(login("password1").status()).isEqualTo(401);
    assertThat(node.failures.getLast()).contains("was created by Proxmox VE: add a new one");
    done(root.send("DELETE", ACCESS + "/tfa/anna@pve/webauthn", null));
    assertThat(done(login("password1")).get("NeedTFA")).isNull();
    done(root.send("DELETE", ACCESS + "/users/anna@pve", null));
    assertThat(root.get(ACCESS + "/tfa").data()).isEqualTo(List.of());
    assertThat(file).content().contains("webauthn");
  }

  /**
   * Tries all combinations of login parameters: no ticket is issued without authentication, or for
   * the first factor alone if the user has a second.
   */
  @Test
  void noCombinationOfParametersIsAProof() {
    addApp();
    String half = String.valueOf(done(login("password1")).get("ticket"));
    done(root.send("POST", ACCESS + "/users", form("userid", "bert@pve", "password", "password2")));
    UserId bert = UserId.parse("bert@pve");
    int tried = 0;
    for (String user : List.of("anna@pve", "anna", "bert@pve", "root@pam", "anna@pve!ci", "x@no")) {
      for (String password :
          List.of("wrong", half, node.sessions.csrf(bert), "totp:000000", "PVE:" + user + ":0::")) {
        for (String realm : List.of("", "pve", "pam", "nosuch")) {
          for (String challenge : List.of("", half, node.sessions.ticket(bert))) {
            for (String code : List.of("", "totp:000000")) {
              Map<String, String> given = new LinkedHashMap<>();
              given.put("username", user);
              given.put("password", password);
              given.put("realm", realm);
              given.put("tfa-challenge", challenge);
              given.put("otp", code);
              given.values().removeIf(String::isEmpty);
              assertThat(refusal(given)).as(given.toString()).isIn(400, 401);
              tried++;
            }
          }
        }
      }
    }
    assertThat(tried).isEqualTo(720);
    // With the password alone, or with an invalid second factor.
    for (String challenge : List.of("", half, node.sessions.ticket(bert))) {
      for (String code : List.of("totp:000000", "recovery:0000", "000000", "u2f:{}")) {
        Map<String, String> given = new LinkedHashMap<>();
        given.put("username", "anna@pve");
        given.put("password", "password1");
        given.put("tfa-challenge", challenge);
        given.put("otp", code);
        given.values().removeIf(String::isEmpty);
        assertThat(refusal(given)).as(given.toString()).isIn(400, 401);
      }
    }
  }

  /** The status of a login; 200 when there is a ticket. */
  private int refusal(Map<String, String> given) {
    try {
      var unused =
          node.table.answer(
              node.table.find(Verb.POST, "/access/ticket"),
              Caller.nobody("192.0.2.9"),
              given,
              (type, id, user, body) -> {
                throw new AssertionError("no task");
              });
      return 200;
    } catch (ApiException refused) {
      return refused.status();
    }
  }
}
