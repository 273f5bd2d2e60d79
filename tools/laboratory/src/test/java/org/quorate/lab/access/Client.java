package org.quorate.lab.access;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Proxy;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.quorate.lab.plan.LabNode;
import org.quorate.lab.process.Waiting;
import org.quorate.linux.tls.UnverifiedTls;
import tools.jackson.databind.JsonNode;

/**
 * An account's HTTPS client of one lab node. It uses {@link HttpsURLConnection} because the newer
 * client of the JDK hides the status line, which carries error messages.
 *
 * @param credentials the headers that authenticate a request
 * @param entry the node that receives the requests, and forwards those for other nodes
 * @param format the second segment of each path: {@code json} or {@code extjs}
 */
public record Client(String name, Map<String, String> credentials, LabNode entry, String format) {
  /** For one request or task, on a machine that is busy with other work. */
  public static final Duration LIMIT = Duration.ofMinutes(3);

  /** The lab's nodes listen on the loopback interface of the test's own network namespace. */
  private static final SSLSocketFactory TLS = UnverifiedTls.context().getSocketFactory();

  private static final String BOUNDARY = "quorate-lab-upload";

  private static final Pattern EXTJS_ERROR =
      Pattern.compile("\\{\"data\":null,\"success\":0,\"status\":(\\d+)");

  public Client(String name, Map<String, String> credentials, LabNode entry) {
    this(name, credentials, entry, "json");
  }

  public static Client login(String user, String password, LabNode entry) {
    JsonNode ticket =
        new Client(user, Map.of(), entry)
            .require(Request.post("/access/ticket", "username=" + user, "password=" + password));
    return new Client(
        user,
        Map.of(
            "Cookie",
            "PVEAuthCookie=" + Request.encode(ticket.path("ticket").asString()),
            "CSRFPreventionToken",
            ticket.path("CSRFPreventionToken").asString()),
        entry);
  }

  /** Creates an API token with all privileges of this user, and returns its client. */
  public Client newToken(String id) {
    JsonNode token = require(Request.post("/access/users/" + name + "/token/" + id, "privsep=0"));
    String tokenId = name + "!" + id;
    String header = "PVEAPIToken=" + tokenId + "=" + token.path("value").asString();
    return new Client(tokenId, Map.of("Authorization", header), entry);
  }

  public Client through(LabNode node) {
    return new Client(name, credentials, node, format);
  }

  /**
   * For thousands of refused requests. In the format {@code json}, each error closes the connection
   * and so costs a TLS handshake.
   */
  Client keepingConnections() {
    return new Client(name, credentials, entry, "extjs");
  }

  /** Sends the request and waits for the task that it starts. */
  public Answer send(Request request) {
    Answer answer = begin(request);
    return request.verb().equals("GET") ? answer : withTask(answer);
  }

  /** Sends the request without waiting for its task. */
  public Answer begin(Request request) {
    if (request.verb().equals("GET") || request.verb().equals("DELETE")) {
      return exchange(request.verb(), request.path() + "?" + request.form(), "", new byte[0]);
    }
    byte[] form = request.form().getBytes(UTF_8);
    return exchange(request.verb(), request.path(), "application/x-www-form-urlencoded", form);
  }

  /** Sends a JSON object as the body, without waiting for the task. */
  public Answer beginJson(String verb, String path, String json) {
    return exchange(verb, path, "application/json", json.getBytes(UTF_8));
  }

  /** Sends a request that has to succeed, and returns its data. */
  public JsonNode require(Request request) {
    Answer answer = send(request);
    assertThat(answer.succeeded()).as("%s: %s: %s", this, request, answer).isTrue();
    return answer.data();
  }

  public Answer upload(LabNode node, String storage, String content, String fileName, byte[] file) {
    String part = "--" + BOUNDARY + "\r\nContent-Disposition: form-data; name=";
    var form = new ByteArrayOutputStream();
    form.writeBytes((part + "\"content\"\r\n\r\n" + content + "\r\n").getBytes(UTF_8));
    form.writeBytes((part + "\"filename\"; filename=\"" + fileName + "\"\r\n\r\n").getBytes(UTF_8));
    form.writeBytes(file);
    form.writeBytes(("\r\n--" + BOUNDARY + "--\r\n").getBytes(UTF_8));
    String path = "/nodes/" + node.name() + "/storage/" + storage + "/upload";
    return withTask(
        exchange("POST", path, "multipart/form-data; boundary=" + BOUNDARY, form.toByteArray()));
  }

  /** Waits for the task that the answer names, if it names one. */
  public Answer withTask(Answer answer) {
    if (answer.status() != 200 || !answer.data().isString()) {
      return answer;
    }
    String upid = answer.data().asString();
    if (!upid.startsWith("UPID:")) {
      return answer;
    }
    String task = "/nodes/" + upid.split(":", -1)[1] + "/tasks/" + Request.encode(upid);
    String exit =
        new Waiting("the end of " + upid, "its log", LIMIT)
            .forValue(() ->
                require(Request.get(task + "/status"))
                    .path("exitstatus")
                    .asStringOpt()
                    .filter(status -> !status.isEmpty()));
    String log = require(Request.get(task + "/log", "limit=5000")).toString();
    return new Answer(answer.status(), answer.head(), answer.body(), Optional.of(exit), log);
  }

  private Answer exchange(String verb, String target, String contentType, byte[] body) {
    URI uri = URI.create("https://127.0.0.1:" + entry.hostPort() + "/api2/" + format + target);
    try {
      var connection = (HttpsURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
      connection.setSSLSocketFactory(TLS);
      connection.setHostnameVerifier((host, session) -> host.equals("127.0.0.1"));
      connection.setInstanceFollowRedirects(false);
      connection.setReadTimeout((int) LIMIT.toMillis());
      connection.setRequestMethod(verb);
      credentials.forEach(connection::setRequestProperty);
      if (!contentType.isEmpty()) {
        connection.setRequestProperty("Content-Type", contentType);
        connection.setDoOutput(true);
        try (OutputStream out = connection.getOutputStream()) {
          out.write(body);
        }
      }
      int status = connection.getResponseCode();
      try (InputStream in =
          status < 400 ? connection.getInputStream() : connection.getErrorStream()) {
        String text = in == null ? "" : new String(in.readAllBytes(), ISO_8859_1);
        String head = connection.getHeaderFields().toString();
        Matcher error = EXTJS_ERROR.matcher(text);
        int result = error.lookingAt() ? Integer.parseInt(error.group(1)) : status;
        return new Answer(result, head, text, Optional.empty(), "");
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(this + ": no answer to " + verb + " " + target, failed);
    }
  }

  @Override
  public String toString() {
    return name + " through " + entry.name();
  }
}
