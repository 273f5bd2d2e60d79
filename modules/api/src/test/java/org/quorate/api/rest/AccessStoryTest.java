package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Verb;
import org.quorate.model.UserId;

/** An administrator sets up users, tokens and permissions over REST. */
class AccessStoryTest {
  private static final String API = "/api2/json";
  private static final String ACCESS = API + "/access";
  private static final String START = API + "/guests/100/start";

  @TempDir private Path directory;
  private TestNode node;
  private RawHttps root;

  @BeforeEach
  void start() throws IOException {
    node =
        new TestNode(
            "node1",
            directory.resolve("pve"),
            directory.resolve("log"),
            () ->
                List.of(
                    new org.quorate.api.Method(
                        Verb.POST,
                        "/guests/{vmid}/start",
                        "Starts.",
                        Parameters.none(),
                        Permission.on("/vms/{vmid}", "VM.PowerMgmt"),
                        Target.ANY_NODE,
                        call -> call.user().toString())));
    root = node.client().loggedIn(node);
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private static Object done(RawHttps.Reply reply) {
    assertThat(reply.status()).as(reply.body()).isEqualTo(200);
    return reply.data();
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

  private void create(String user, String password) {
    done(root.send("POST", ACCESS + "/users", form("userid", user, "password", password)));
  }

  private void give(String path, String role, String kind, String holder) {
    done(root.send("PUT", ACCESS + "/acl", form("path", path, "roles", role, kind, holder)));
  }

  private RawHttps.Reply login(String user, String password) {
    return node.client()
        .send("POST", ACCESS + "/ticket", form("username", user, "password", password));
  }

  private RawHttps as(String user, String password) {
    Map<?, ?> data = (Map<?, ?>) done(login(user, password));
    return node.client()
        .with("Cookie", "PVEAuthCookie=" + data.get("ticket"))
        .with("CSRFPreventionToken", String.valueOf(data.get("CSRFPreventionToken")));
  }

  private RawHttps token(String id, Object secret) {
    return node.client().with("Authorization", "PVEAPIToken=" + id + "=" + secret);
  }

  private String file(String name) throws IOException {
    return Files.readString(directory.resolve("pve").resolve(name));
  }

  @Test
  void aUserLogsInAndMayWhatHeWasGivenUntilItIsTaken() throws IOException {
    create("anna@pve", "correct horse");
    assertThat(file("priv/shadow.cfg"))
        .matches("anna:\\$5\\$[./0-9A-Za-z]{16}\\$[./0-9A-Za-z]{43}:\n");
    assertThat(login("anna@pve", "wrong horse").status()).isEqualTo(401);
    RawHttps anna = as("anna@pve", "correct horse");

    RawHttps.Reply refused = anna.send("POST", START, "");
    assertThat(refused.status()).isEqualTo(403);
    assertThat(refused.reason()).isEqualTo("Permission check failed (/vms/100, VM.PowerMgmt)");

    give("/vms/100", "PVEVMUser", "users", "anna@pve");
    assertThat(done(anna.send("POST", START, ""))).isEqualTo("anna@pve");
    assertThat(done(anna.get(ACCESS + "/permissions?path=/vms/100")))
        .asString()
        .contains("VM.PowerMgmt=1");
    assertThat(anna.send("POST", API + "/guests/101/start", "").status()).isEqualTo(403);

    done(root.send("PUT", ACCESS + "/users/anna@pve", "enable=0"));
    assertThat(anna.send("POST", START, "").status()).isEqualTo(401);
    assertThat(login("anna@pve", "correct horse").status()).isEqualTo(401);

    done(root.send("DELETE", ACCESS + "/users/anna@pve", null));
    assertThat(file("user.cfg")).doesNotContain("anna");
    assertThat(file("priv/shadow.cfg")).isEmpty();
  }

  @Test
  void aTokenNeedsNoLoginAndNoCsrfTokenAndMayLessThanItsUser() throws IOException {
    create("anna@pve", "correct horse");
    give("/vms", "PVEVMAdmin", "users", "anna@pve");
    RawHttps anna = as("anna@pve", "correct horse");
    Map<?, ?> made = (Map<?, ?>) done(anna.send("POST", ACCESS + "/users/anna@pve/token/ci", ""));
    String id = String.valueOf(made.get("full-tokenid"));
    assertThat(id).isEqualTo("anna@pve!ci");
    assertThat(file("user.cfg")).doesNotContain(String.valueOf(made.get("value")));
    assertThat(file("priv/quorate-token.cfg")).matches("anna@pve!ci [0-9a-f]{64}\n");

    RawHttps ci = token(id, made.get("value"));
    assertThat(ci.send("POST", START, "").status()).isEqualTo(403);
    give("/vms/100", "PVEVMUser", "tokens", id);
    assertThat(done(ci.send("POST", START, ""))).isEqualTo(id);
    assertThat(token(id, "wrong").send("POST", START, "").status()).isEqualTo(401);
    assertThat(token("anna@pve", made.get("value")).get(API + "/access").status()).isEqualTo(401);

    // A token with its user's full privileges would have them too.
    assertThat(ci.send("POST", ACCESS + "/users/anna@pve/token/more", "privsep=0").status())
        .isEqualTo(403);
    assertThat(
            ci.send(
                    "PUT",
                    ACCESS + "/password",
                    form("userid", "anna@pve", "password", "another horse"))
                .status())
        .isEqualTo(403);

    done(anna.send("DELETE", ACCESS + "/users/anna@pve/token/ci", null));
    assertThat(ci.send("POST", START, "").status()).isEqualTo(401);
    assertThat(file("priv/quorate-token.cfg")).isEmpty();
  }

  @Test
  void besideNodesOfProxmoxVeATokensSecretIsKeptAsTheyReadIt() throws IOException {
    node.foreign = true;
    Map<?, ?> made = (Map<?, ?>) done(root.send("POST", ACCESS + "/users/root@pam/token/ci", ""));
    assertThat(file("priv/token.cfg")).isEqualTo("root@pam!ci " + made.get("value") + "\n");
    done(token("root@pam!ci", made.get("value")).get(ACCESS));

    node.foreign = false; // they have left
    Map<?, ?> renewed =
        (Map<?, ?>) done(root.send("PUT", ACCESS + "/users/root@pam/token/ci", "regenerate=1"));
    assertThat(file("priv/token.cfg")).isEmpty();
    done(token("root@pam!ci", renewed.get("value")).get(ACCESS));
    assertThat(token("root@pam!ci", made.get("value")).get(ACCESS).status()).isEqualTo(401);
  }

  @Test
  void whoLooksAfterUsersCannotBecomeRoot() {
    create("help@pve", "correct horse");
    give("/access", "PVEUserAdmin", "users", "help@pve");
    RawHttps help = as("help@pve", "correct horse");
    done(help.send("POST", ACCESS + "/groups", "groupid=ops"));
    done(help.send("POST", ACCESS + "/users", form("userid", "ben@pve", "groups", "ops")));
    assertThat(done(help.get(ACCESS + "/users/ben@pve"))).asString().contains("groups=[ops]");

    assertThat(help.send("POST", ACCESS + "/users/root@pam/token/mine", "privsep=0").status())
        .isEqualTo(403);
    assertThat(help.send("PUT", ACCESS + "/users/root@pam", "enable=0").status()).isEqualTo(403);
    assertThat(
            help.send(
                    "PUT",
                    ACCESS + "/acl",
                    form("path", "/", "roles", "Administrator", "users", "help@pve"))
                .status())
        .isEqualTo(403);
    assertThat(help.send("POST", ACCESS + "/roles", "roleid=Mine&privs=Sys.Modify").status())
        .isEqualTo(403);
    assertThat(help.send("POST", ACCESS + "/users", form("userid", "a,help@pve")).status())
        .isEqualTo(400);
  }

  @Test
  void changingAPasswordTakesTheOldOne() {
    create("anna@pve", "correct horse");
    RawHttps anna = as("anna@pve", "correct horse");
    String fresh = form("userid", "anna@pve", "password", "another horse");
    assertThat(anna.send("PUT", ACCESS + "/password", fresh).status()).isEqualTo(400);
    done(
        anna.send(
            "PUT",
            ACCESS + "/password",
            fresh + "&" + form("confirmation-password", "correct horse")));
    assertThat(login("anna@pve", "correct horse").status()).isEqualTo(401);
    done(login("anna@pve", "another horse"));
    done(
        root.send(
            "PUT", ACCESS + "/password", form("userid", "anna@pve", "password", "a third one")));
    done(login("anna@pve", "a third one"));
  }

  @Test
  void ownRolesAndGroupsAreGivenChangedAndTaken() throws IOException {
    create("anna@pve", "correct horse");
    done(
        root.send("POST", ACCESS + "/groups", form("groupid", "ops", "comment", "on call: night")));
    done(root.send("PUT", ACCESS + "/users/anna@pve", "groups=ops"));
    done(root.send("POST", ACCESS + "/roles", "roleid=Power&privs=VM.Audit"));
    give("/vms", "Power", "groups", "ops");
    RawHttps anna = as("anna@pve", "correct horse");
    assertThat(anna.send("POST", START, "").status()).isEqualTo(403);
    done(root.send("PUT", ACCESS + "/roles/Power", "privs=VM.PowerMgmt&append=1"));
    done(anna.send("POST", START, ""));
    assertThat(done(root.get(ACCESS + "/acl")))
        .isEqualTo(
            List.of(
                Map.of(
                    "path",
                    "/vms",
                    "type",
                    "group",
                    "ugid",
                    "ops",
                    "roleid",
                    "Power",
                    "propagate",
                    1)));
    done(root.send("DELETE", ACCESS + "/roles/Power", null));
    assertThat(anna.send("POST", START, "").status()).isEqualTo(403);
    assertThat(file("user.cfg"))
        .isEqualTo("user:anna@pve:1:0::::::\ngroup:ops:anna@pve:on call%3A night:\n");
    assertThat(root.send("DELETE", ACCESS + "/roles/PVEAdmin", null).status()).isEqualTo(500);
    assertThat(UserId.parse("anna@pve!ci").owner()).isEqualTo(UserId.parse("anna@pve"));
  }
}
