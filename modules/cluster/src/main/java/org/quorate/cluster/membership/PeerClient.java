package org.quorate.cluster.membership;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import org.quorate.cluster.clock.ClockOffset;
import org.quorate.cluster.pki.Fingerprint;
import org.quorate.model.Explained;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;
import org.quorate.model.json.CodedText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A REST client with a pinned certificate, for a member of the cluster that this node joins. */
final class PeerClient {
  /** The API's port on every node. */
  static final int PORT = 8006;

  /** The peer answered with an error status. */
  private static final class ErrorReply extends IOException implements Explained {
    private static final long serialVersionUID = 1L;

    private final int status;

    private final transient Message message;

    ErrorReply(int status, Message message) {
      super(message.text());
      this.status = status;
      this.message = message;
    }

    @Override
    public Message message() {
      return message;
    }
  }

  private static final int CONNECT_MILLIS_MAX = 5_000;

  /**
   * A refused login takes 3 s, the first TLS handshake of a daemon on a busy host more; a change of
   * the cluster's configuration waits for its lock.
   */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(60);

  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final String host;
  private final int port;
  private final PinnedTrustManager pin;
  private final HttpClient http;
  private boolean reached;
  private String ticket = "";
  private String csrf = "";

  /** Refined by every response; initially unknown. */
  private ClockOffset clock = new ClockOffset(0, Long.MAX_VALUE);

  /**
   * @param host name or address
   * @param fingerprint the expected certificate; null only to fetch it
   */
  PeerClient(String host, int port, @Nullable Fingerprint fingerprint) {
    if (!host.matches("[A-Za-z0-9.:\\[\\]-]{1,255}")) {
      throw new InvalidInput(
          Message.of(
              "join.invalid-host",
              "'{host}' is not a valid host name or address",
              Quoted.of(host)));
    }
    this.host = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    this.port = port;
    this.pin = new PinnedTrustManager(fingerprint);
    this.http = HttpClient.newBuilder().sslContext(context(pin)).build();
  }

  /** Fetches the peer's current fingerprint, for the administrator to confirm. */
  static Fingerprint learn(String host) throws IOException, InterruptedException {
    PeerClient peer = new PeerClient(host, PORT, null);
    try {
      peer.send(HttpRequest.newBuilder(peer.uri("/version")).timeout(ANSWER_LIMIT).build());
    } catch (IOException refused) {
      Fingerprint shown = peer.pin.shown();
      if (shown != null) {
        return shown;
      }
      throw refused;
    }
    throw new ExplainedIOException(
        Message.of("join.no-certificate", "{host} presented no certificate", host));
  }

  void logIn(Secret password) throws IOException, InterruptedException {
    Map<String, String> form = new LinkedHashMap<>();
    form.put("username", "root@pam");
    form.put("password", password.reveal());
    JsonNode data;
    try {
      data = ask("POST", "/access/ticket", form);
    } catch (ErrorReply refused) {
      if (refused.status == 401) {
        throw new Refused(
            Message.of(
                "join.wrong-password",
                "incorrect root password for {host}; nothing was changed",
                host),
            refused);
      }
      throw refused;
    }
    ticket = data.path("ticket").asString("");
    csrf = data.path("CSRFPreventionToken").asString("");
  }

  JsonNode get(String path) throws IOException, InterruptedException {
    return ask("GET", path, Map.of());
  }

  JsonNode post(String path, Map<String, String> parameters)
      throws IOException, InterruptedException {
    return ask("POST", path, parameters);
  }

  JsonNode delete(String path) throws IOException, InterruptedException {
    return ask("DELETE", path, Map.of());
  }

  /** The peer's clock offset, estimated from its responses so far. */
  ClockOffset clock() {
    return clock;
  }

  private JsonNode ask(String verb, String path, Map<String, String> parameters)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(uri(path)).timeout(ANSWER_LIMIT);
    if (!ticket.isEmpty()) {
      request.header("Cookie", "PVEAuthCookie=" + ticket).header("CSRFPreventionToken", csrf);
    }
    if (verb.equals("GET")) {
      request.GET();
    } else if (verb.equals("DELETE")) {
      request.DELETE();
    } else {
      request
          .header("Content-Type", "application/x-www-form-urlencoded")
          .method(verb, HttpRequest.BodyPublishers.ofString(form(parameters)));
    }
    HttpResponse<String> response = send(request.build());
    JsonNode answer;
    try {
      answer = JSON.readTree(response.body());
    } catch (JacksonException foreign) {
      throw new ExplainedIOException(
          Message.of(
              "join.not-a-node",
              "unexpected response from {host}: it does not appear to be a cluster node",
              host),
          foreign);
    }
    if (response.statusCode() != 200) {
      throw refusal(response.statusCode(), answer);
    }
    return answer.path("data");
  }

  /**
   * Detects a wrong address within seconds with a plain TCP connection; a TLS handshake may be
   * slow.
   */
  private void reach() throws IOException {
    if (!reached) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS_MAX);
      }
      reached = true;
    }
  }

  private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    try {
      reach();
      long asked = System.currentTimeMillis();
      long began = System.nanoTime();
      HttpResponse<String> response =
          http.send(
              request,
              HttpResponse.BodyHandlers.limiting(
                  HttpResponse.BodyHandlers.ofString(), ReadLimit.DEFAULT.maxBytes()));
      read(response, asked, (System.nanoTime() - began) / 1_000_000);
      return response;
    } catch (SSLHandshakeException untrusted) {
      Fingerprint shown = pin.shown();
      throw new ExplainedIOException(
          shown == null
              ? Message.of(
                  "join.handshake-refused",
                  "{host} refused the TLS handshake: {cause}",
                  host,
                  ErrorText.message(untrusted))
              : Message.of(
                  "join.wrong-fingerprint",
                  "the certificate of {host} has the fingerprint {fingerprint}, not the one given; compare it on that node with 'openssl x509 -noout -fingerprint -sha256 -in /etc/pve/local/pve-ssl.pem'. Nothing was changed",
                  host,
                  shown),
          untrusted);
    } catch (ConnectException | SocketTimeoutException | HttpTimeoutException unreachable) {
      throw new ExplainedIOException(
          Message.of(
              "join.unreachable",
              "{host} is unreachable on port {port}: check the address, and that quorate-api is running there. Nothing was changed",
              host,
              port),
          unreachable);
    }
  }

  /** Every response carries the time, in whole seconds. */
  private void read(HttpResponse<String> response, long askedMs, long tookMs) {
    try {
      response
          .headers()
          .firstValue("Date")
          .map(date -> ZonedDateTime.parse(date, DateTimeFormatter.RFC_1123_DATE_TIME))
          .ifPresent(date ->
              clock =
                  clock.orBetter(
                      ClockOffset.measured(
                          askedMs, tookMs, date.toInstant().toEpochMilli(), 1000)));
    } catch (DateTimeParseException none) {
      // The peer's clock then stays unknown.
    }
  }

  private static ErrorReply refusal(int status, JsonNode answer) {
    String text = answer.path("message").asString("status " + status).strip();
    return new ErrorReply(
        status, CodedText.message(text, answer.get("message" + CodedText.SUFFIX)));
  }

  private URI uri(String path) {
    return URI.create("https://" + host + ":" + port + "/api2/json" + path);
  }

  private static String form(Map<String, String> parameters) {
    return parameters.entrySet().stream()
        .map(p ->
            URLEncoder.encode(p.getKey(), StandardCharsets.UTF_8)
                + "="
                + URLEncoder.encode(p.getValue(), StandardCharsets.UTF_8))
        .collect(Collectors.joining("&"));
  }

  private static SSLContext context(PinnedTrustManager pin) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {pin}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot set up TLS: " + ErrorText.describe(e), e);
    }
  }
}
