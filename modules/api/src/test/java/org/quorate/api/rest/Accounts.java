package org.quorate.api.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.quorate.api.Verb;

/** Creates accounts on a test node and logs in to them. */
record Accounts(TestNode node, Path etcPve) {
  static final String API = "/api2/json";

  static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8);
  }

  static String form(String... pairs) {
    StringBuilder out = new StringBuilder();
    for (int i = 0; i < pairs.length; i += 2) {
      out.append(i == 0 ? "" : "&").append(pairs[i]).append('=').append(encoded(pairs[i + 1]));
    }
    return out.toString();
  }

  static Map<?, ?> ok(RawHttps.Reply reply) {
    assertThat(reply.status()).as(reply.body()).isEqualTo(200);
    return reply.data() instanceof Map<?, ?> map ? map : Map.of();
  }

  /** Calls a method as a command on the host does. */
  Object onHost(Verb verb, String path, String... pairs) {
    Map<String, String> parameters = new java.util.LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      parameters.put(pairs[i], pairs[i + 1]);
    }
    return node.table.answer(verb, path, parameters, node.tasks);
  }

  void create(String user) {
    onHost(Verb.POST, "/access/users", "userid", user, "password", TestNode.PASSWORD);
  }

  /** Creates a token with the user's privileges and returns its secret. */
  String token(String user, String name) {
    String path = "/access/users/" + encoded(user) + "/token/" + name;
    return (String) ((Map<?, ?>) onHost(Verb.POST, path, "privsep", "0")).get("value");
  }

  RawHttps withToken(String token, String secret) {
    return node.client().with("Authorization", "PVEAPIToken=" + token + "=" + secret);
  }

  RawHttps.Reply login(String user, String password, String... more) {
    String body = form("username", user, "password", password) + "&" + form(more);
    return node.client().send("POST", API + "/access/ticket", body);
  }

  RawHttps.Reply login(String user) {
    return login(user, TestNode.PASSWORD);
  }

  /** A client that sends the ticket of a login as a browser does. */
  RawHttps session(Map<?, ?> login) {
    return node.client()
        .with("Cookie", "PVEAuthCookie=" + encoded((String) login.get("ticket")))
        .with("CSRFPreventionToken", (String) login.get("CSRFPreventionToken"));
  }

  RawHttps session(String user) {
    return session(ok(login(user)));
  }

  void write(String file, String text) throws IOException {
    Files.createDirectories(etcPve.resolve(file).getParent());
    Files.writeString(etcPve.resolve(file), text);
  }
}
