package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.model.NodeName;
import tools.jackson.databind.json.JsonMapper;

/** Tests logins against an OpenLDAP server on loopback. */
class DirectoryLoginTest {
  private static final Path SLAPD = Path.of("/usr/sbin/slapd");
  private static final String ACCESS = "/api2/json/access";
  private static final String BASE = "dc=example,dc=org";

  /** Simple logins are refused unless they are encrypted. */
  private static final String CONFIGURATION =
      """
      include /etc/ldap/schema/core.schema
      include /etc/ldap/schema/cosine.schema
      include /etc/ldap/schema/inetorgperson.schema
      modulepath /usr/lib/ldap
      moduleload back_mdb
      TLSCertificateFile DIR/pve/nodes/node1/pve-ssl.pem
      TLSCertificateKeyFile DIR/pve/nodes/node1/pve-ssl.key
      security simple_bind=128
      database mdb
      suffix "dc=example,dc=org"
      directory DIR/ldap
      rootdn "cn=admin,dc=example,dc=org"
      rootpw searching
      access to attrs=userPassword by anonymous auth
      access to * by dn.exact="cn=admin,dc=example,dc=org" read
      """;

  private static final String ENTRIES =
      """
      dn: dc=example,dc=org
      objectClass: dcObject
      objectClass: organization
      dc: example
      o: Example

      dn: uid=anna,dc=example,dc=org
      objectClass: inetOrgPerson
      uid: anna
      cn: Anna
      sn: A
      mail: anna@example.org
      userPassword: correct horse

      dn: uid=bert,dc=example,dc=org
      objectClass: inetOrgPerson
      uid: bert
      cn: Bert
      sn: B

      dn: cn=ops,dc=example,dc=org
      objectClass: groupOfNames
      cn: ops
      member: uid=anna,dc=example,dc=org
      member: cn=elsewhere,dc=example,dc=org
      """;

  @TempDir private Path directory;
  private TestNode node;
  private RawHttps root;
  private Process slapd;
  private int plain;
  private int encrypted;

  @BeforeEach
  void start() throws IOException, InterruptedException {
    assumeTrue(Files.isExecutable(SLAPD), "slapd is not installed: bin/install-packages lab");
    node = new TestNode("node1", directory.resolve("pve"), directory.resolve("log"));
    root = node.client().loggedIn(node);
    Files.createDirectory(directory.resolve("ldap"));
    Path configuration = directory.resolve("slapd.conf");
    Files.writeString(configuration, CONFIGURATION.replace("DIR", directory.toString()));
    Path entries = Files.writeString(directory.resolve("entries.ldif"), ENTRIES);
    String file = configuration.toString();
    Process added =
        new ProcessBuilder("/usr/sbin/slapadd", "-f", file, "-l", entries.toString())
            .redirectErrorStream(true)
            .start();
    String said = new String(added.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(added.waitFor()).as(said).isZero();
    plain = freePort();
    encrypted = freePort();
    serve();
  }

  private void serve() throws IOException {
    String file = directory.resolve("slapd.conf").toString();
    String listen = "ldap://127.0.0.1:" + plain + " ldaps://127.0.0.1:" + encrypted;
    slapd =
        new ProcessBuilder(SLAPD.toString(), "-d", "0", "-f", file, "-h", listen)
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("slapd.log").toFile())
            .start();
    Awaitility.await().until(() -> answers(encrypted));
  }

  @AfterEach
  void stop() throws InterruptedException {
    if (slapd != null) {
      slapd.destroy();
      slapd.waitFor();
    }
    if (node != null) {
      node.close();
    }
  }

  private static int freePort() throws IOException {
    try (ServerSocket once = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      return once.getLocalPort();
    }
  }

  private static boolean answers(int port) {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      return socket.isConnected();
    } catch (IOException notYet) {
      return false;
    }
  }

  private static String form(List<String> pairs) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < pairs.size(); i += 2) {
      out.append(out.isEmpty() ? "" : "&")
          .append(pairs.get(i))
          .append('=')
          .append(URLEncoder.encode(pairs.get(i + 1), StandardCharsets.UTF_8));
    }
    return out.toString();
  }

  private int send(String verb, String path, String... pairs) {
    RawHttps.Reply reply = root.send(verb, ACCESS + path, form(List.of(pairs)));
    return reply.status();
  }

  private int login(String user, String password) {
    return send("POST", "/ticket", "username", user + "@corp", "password", password);
  }

  private void realm(String... more) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "realm",
                "corp",
                "type",
                "ldap",
                "server1",
                "127.0.0.1",
                "port",
                "" + encrypted,
                "mode",
                "ldaps",
                "base_dn",
                BASE,
                "bind_dn",
                "cn=admin," + BASE,
                "password",
                "searching"));
    all.addAll(List.of(more));
    assertThat(send("POST", "/domains", all.toArray(String[]::new))).isEqualTo(200);
  }

  private String sync(String options) {
    String reply = root.send("POST", ACCESS + "/domains/corp/sync", options).body();
    String task = JsonMapper.shared().readTree(reply).path("data").asString("");
    assertThat(task).as(reply).contains(":auth-realm-sync:corp:");
    String path = "/api2/json/nodes/node1/tasks/" + task;
    Awaitility.await()
        .until(() -> root.send("GET", path + "/status", null).body().contains("\"stopped\""));
    return root.send("GET", path + "/log", null).body();
  }

  @Test
  void itsUsersAndGroupsAreCopied() throws IOException {
    realm("verify", "0", "sync_attributes", "email=mail", "sync-defaults-options", "scope=both");
    Path file = directory.resolve("pve/user.cfg");
    assertThat(sync("dry-run=1")).contains("adding user 'anna@corp'", "dry run", "TASK OK");
    assertThat(file).doesNotExist();
    assertThat(sync("enable-new=0")).contains("TASK OK");
    assertThat(Files.readString(file))
        .contains("user:anna@corp:0:0:::anna@example.org:::", "user:bert@corp:0:")
        .contains("group:ops-corp:anna@corp:");

    // Users deleted in the directory are removed with their permissions; users of other realms
    // stay.
    assertThat(send("PUT", "/acl", "path", "/vms", "roles", "PVEVMUser", "users", "bert@corp"))
        .isEqualTo(200);
    assertThat(send("POST", "/users/bert@corp/token/ci")).isEqualTo(200);
    assertThat(send("POST", "/users", "userid", "bert@pve")).isEqualTo(200);
    assertThat(send("PUT", "/domains/corp", "filter", "uid=a*")).isEqualTo(200);
    assertThat(sync("remove-vanished=acl;entry")).contains("removing user 'bert@corp'");
    assertThat(Files.readString(file)).contains("bert@pve").doesNotContain("bert@corp");
    assertThat(directory.resolve("pve/priv/quorate-token.cfg"))
        .content()
        .doesNotContain("bert@corp");

    // A filter that matches nobody is treated as a mistake and does not remove all users.
    assertThat(send("PUT", "/domains/corp", "filter", "uid=nobody")).isEqualTo(200);
    assertThat(sync("remove-vanished=entry")).contains("no users are removed");
    assertThat(Files.readString(file)).contains("anna@corp");
    assertThat(send("PUT", "/domains/corp", "password", "wrong")).isEqualTo(200);
    assertThat(sync("scope=users")).contains("rejected bind_dn or its password");
  }

  @Test
  void theDirectoryKnowsThePassword() throws IOException {
    realm("verify", "0");
    assertThat(login("anna", "correct horse")).as("no user here yet").isEqualTo(401);
    assertThat(send("POST", "/users", "userid", "anna@corp")).isEqualTo(200);
    assertThat(login("anna", "correct horse")).as(node.failures.toString()).isEqualTo(200);
    assertThat(login("Anna", "correct horse")).isEqualTo(401);
    assertThat(send("PUT", "/domains/corp", "case-sensitive", "0")).isEqualTo(200);
    assertThat(login("Anna", "correct horse")).isEqualTo(200);
    assertThat(login("anna", "wrong horse")).isEqualTo(401);
    // A directory accepts a bind without a password, as an anonymous bind.
    assertThat(login("anna", "")).isEqualTo(401);
    assertThat(Files.readString(directory.resolve("pve/domains.cfg"))).doesNotContain("searching");

    // STARTTLS encrypts the password too: this server accepts only encrypted binds.
    assertThat(send("PUT", "/domains/corp", "mode", "ldap+starttls", "port", "" + plain))
        .isEqualTo(200);
    assertThat(login("anna", "correct horse")).as(node.failures.toString()).isEqualTo(200);
    assertThat(send("PUT", "/domains/corp", "mode", "ldap")).isEqualTo(200);
    assertThat(login("anna", "correct horse")).isEqualTo(401);
    // The server's certificate is not trusted.
    assertThat(send("PUT", "/domains/corp", "mode", "ldaps", "port", "" + encrypted, "verify", "1"))
        .isEqualTo(200);
    assertThat(login("anna", "correct horse")).isEqualTo(401);
    assertThat(send("PUT", "/domains/corp", "check-connection", "1", "comment", "x"))
        .isEqualTo(400);
    String authority = directory.resolve("pve/pve-root-ca.pem").toString();
    assertThat(send("PUT", "/domains/corp", "capath", authority, "check-connection", "1"))
        .isEqualTo(200);
    assertThat(login("anna", "correct horse")).as(node.failures.toString()).isEqualTo(200);
    assertThat(send("PUT", "/domains/corp", "mode", "ldap+starttls", "port", "" + plain))
        .isEqualTo(200);
    assertThat(login("anna", "correct horse")).as(node.failures.toString()).isEqualTo(200);
    assertThat(root.send("DELETE", ACCESS + "/domains/corp", null).status()).isEqualTo(500);
  }

  @Test
  void aNewRealmEncryptsAndVerifies() throws IOException {
    assertThat(
            send(
                "POST",
                "/domains",
                "realm",
                "corp",
                "type",
                "ldap",
                "server1",
                "127.0.0.1",
                "port",
                "" + plain,
                "base_dn",
                BASE,
                "bind_dn",
                "cn=admin," + BASE,
                "password",
                "searching"))
        .isEqualTo(200);
    assertThat(directory.resolve("pve/domains.cfg"))
        .content()
        .contains("mode ldap+starttls", "verify 1");
    assertThat(send("POST", "/users", "userid", "anna@corp")).isEqualTo(200);
    assertThat(login("anna", "correct horse")).isEqualTo(401);
    assertThat(sync("scope=users")).contains("TLS failed");
    assertThat(send("PUT", "/domains/corp", "capath", directory + "/pve/pve-root-ca.pem"))
        .isEqualTo(200);
    assertThat(login("anna", "correct horse")).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ldaps", "ldap+starttls", ""})
  void anExistingRealmAcceptsOnlyTheServerThatItKnows(String mode) throws Exception {
    realm();
    Path file = directory.resolve("pve/domains.cfg");
    String section =
        "ldap: corp\n\tserver1 127.0.0.1\n\tport %d\n\tbase_dn %s\n\tbind_dn cn=admin,%2$s\n%s"
            .formatted(
                mode.equals("ldaps") ? encrypted : plain,
                BASE,
                mode.isEmpty() ? "" : "\tmode " + mode + "\n");
    Files.writeString(file, section);
    assertThat(send("POST", "/users", "userid", "anna@corp")).isEqualTo(200);
    assertThat(login("anna", "correct horse")).as(node.failures.toString()).isEqualTo(200);

    slapd.destroy();
    slapd.waitFor();
    new ClusterKeys(directory.resolve("pve"))
        .replace(new NodeName("node1"), List.of(), Instant.now());
    serve();
    assertThat(login("anna", "correct horse")).isEqualTo(401);
    assertThat(sync("scope=users")).contains("TLS failed", "capath");

    Files.writeString(file, section + "\tcapath " + directory + "/pve/pve-root-ca.pem\n");
    assertThat(login("anna", "correct horse")).as(node.failures.toString()).isEqualTo(200);
  }
}
