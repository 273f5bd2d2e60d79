package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests logins through an OpenID provider. */
class OpenIdLoginTest {
  private static final String ACCESS = "/api2/json/access";
  private static final String BACK = "https://node1.example.org:8006/";

  @TempDir private Path directory;
  private TestNode node;
  private RawHttps root;
  private Issuer issuer;

  @BeforeEach
  void start() throws IOException, JoseException {
    issuer = new Issuer();
    node = new TestNode("node1", directory.resolve("pve"), directory.resolve("log"));
    root = node.client().loggedIn(node);
    issuer.user.putAll(
        Map.of(
            "sub", "0815",
            "email", "anna@example.org",
            "given_name", "Anna",
            "groups", List.of("ops", "../odd")));
  }

  @AfterEach
  void stop() {
    node.close();
    issuer.close();
  }

  private RawHttps.Reply send(String verb, String path, Map<String, String> form) {
    return root.send(
        verb,
        ACCESS + path,
        form.entrySet().stream()
            .map(e -> e.getKey() + "=" + URLEncoder.encode(e.getValue(), StandardCharsets.UTF_8))
            .collect(Collectors.joining("&")));
  }

  private void realm(String... more) {
    Map<String, String> form = new LinkedHashMap<>();
    form.put("realm", "sso");
    form.put("type", "openid");
    form.put("issuer-url", issuer.address());
    form.put("client-id", Issuer.CLIENT);
    form.put("client-key", Issuer.SECRET);
    for (int i = 0; i < more.length; i += 2) {
      form.put(more[i], more[i + 1]);
    }
    RawHttps.Reply added = send("POST", "/domains", form);
    assertThat(added.status()).as(added.body()).isEqualTo(200);
  }

  private RawHttps.Reply login(String back) {
    RawHttps.Reply address =
        send("POST", "/openid/auth-url", Map.of("realm", "sso", "redirect-url", BACK));
    assertThat(address.status()).as(address.body()).isEqualTo(200);
    Map<String, String> form = new LinkedHashMap<>(issuer.login(data(address).asString()));
    form.put("redirect-url", back);
    return send("POST", "/openid/login", form);
  }

  private static JsonNode data(RawHttps.Reply reply) {
    return JsonMapper.shared().readTree(reply.body()).path("data");
  }

  @Test
  void aRealmThatRequiresASecondFactorRefusesTheProvidersWordAlone() throws IOException {
    realm("autocreate", "1");
    Path realms = directory.resolve("pve/domains.cfg");
    Files.writeString(realms, Files.readString(realms).strip() + "\n\ttfa type=oath\n");
    assertThat(login(BACK).status()).isEqualTo(401);
    assertThat(node.failures.getLast()).contains("'tfa'");
  }

  @Test
  void aNameChosenAtTheProviderIsNotReadAsAnother() {
    realm("autocreate", "1");
    issuer.user.put("sub", "%61dmin");
    String ticket = data(login(BACK)).path("ticket").asString("");
    assertThat(node.sessions.user(ticket)).hasToString("%61dmin@sso");
    issuer.user.put("sub", "admin@pve,\u2028");
    assertThat(login(BACK).status()).isEqualTo(401);
  }

  @Test
  void whoComesFromTheProviderIsKnownAndInHisGroups() throws IOException {
    realm(
        "autocreate",
        "1",
        "username-claim",
        "email",
        "groups-claim",
        "groups",
        "groups-autocreate",
        "1");
    JsonNode in = data(login(BACK));
    assertThat(in.path("username").asString("")).isEqualTo("anna@example.org@sso");
    assertThat(node.sessions.user(in.path("ticket").asString("")).toString())
        .isEqualTo("anna@example.org@sso");
    assertThat(Files.readString(directory.resolve("pve/user.cfg")))
        .contains("user:anna@example.org@sso:1:0:Anna::anna@example.org:::")
        .contains("group:ops-sso:anna@example.org@sso:")
        .doesNotContain("odd");
    assertThat(root.send("GET", ACCESS + "/domains/sso", null).body()).doesNotContain("secret");
    Files.writeString(
        directory.resolve("pve/domains.cfg"), "\tdefault maybe\n", StandardOpenOption.APPEND);
    assertThat(root.send("GET", ACCESS + "/domains", null).body()).contains("pve", "sso");

    assertThat(send("PUT", "/users/anna@example.org@sso", Map.of("enable", "0")).status())
        .isEqualTo(200);
    assertThat(login(BACK).status()).isEqualTo(401);
  }

  @Test
  void nobodyElseGetsIn() {
    realm();
    assertThat(login(BACK).status()).as("no user here").isEqualTo(401);
    assertThat(node.failures).last().asString().contains("user=0815@sso msg=no such user");
    assertThat(send("POST", "/users", Map.of("userid", "0815@sso")).status()).isEqualTo(200);
    assertThat(login(BACK).status()).as(node.failures.toString()).isEqualTo(200);
    assertThat(login("https://elsewhere.example.org/").status()).isEqualTo(401);
    for (Map<String, Object> lie :
        List.<Map<String, Object>>of(
            Map.of("aud", "another"),
            Map.of("iss", "http://127.0.0.1:1"),
            Map.of("exp", 1),
            Map.of("nonce", "another"))) {
      issuer.lies.clear();
      issuer.lies.putAll(lie);
      assertThat(login(BACK).status()).as(lie.toString()).isEqualTo(401);
    }
    Map<String, String> forged =
        Map.of("code", "the-code", "state", "sso:00000000:x:y", "redirect-url", BACK);
    assertThat(send("POST", "/openid/login", forged).status()).isEqualTo(401);
  }
}
