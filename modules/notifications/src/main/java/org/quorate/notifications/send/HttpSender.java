package org.quorate.notifications.send;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.config.RequestConfig;
import org.apache.hc.client5.http.impl.auth.CredentialsProviderBuilder;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.util.Timeout;
import org.quorate.linux.tls.HttpProxy;
import org.quorate.model.Message;
import org.quorate.model.Secret;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.notifications.config.NamedValue;
import org.quorate.notifications.template.RenderedMessage;
import org.quorate.notifications.template.Templates;
import tools.jackson.databind.json.JsonMapper;

/** Sends to webhooks and Gotify. No message shows more of a URL than its host: it may be secret. */
final class HttpSender {
  /** The library computes these. */
  private static final Set<String> OWN_HEADERS = Set.of("content-length", "transfer-encoding");

  /** The statuses with which services refuse a message that is too long. */
  private static final Set<Integer> TOO_LONG = Set.of(400, 413, 414, 422, 431);

  /**
   * Characters of text that fit the usual limits of 16384, 4096, 2000, 1024 and 500, with a title.
   */
  private static final List<Integer> LENGTHS = List.of(14_000, 3_500, 1_600, 700, 300, 0);

  /** Builds the request for a message. */
  private interface Request {
    HttpUriRequestBase of(RenderedMessage message) throws IOException;
  }

  private final Duration timeout;
  private final Path authorities;

  HttpSender(Duration timeout, Path authorities) {
    this.authorities = authorities;
    this.timeout = timeout;
  }

  void toWebhook(
      Section target, List<String> secrets, Optional<HttpProxy> proxy, RenderedMessage message)
      throws IOException {
    Map<String, String> values = new HashMap<>();
    secrets.stream()
        .map(NamedValue::parse)
        .forEach(secret -> values.put(secret.name(), secret.text()));
    try {
      deliver(text -> webhookRequest(target, values, text), proxy, message);
    } catch (IOException failed) {
      // A secret may be part of the host name.
      throw new ExplainedIOException(
          ErrorText.message(failed).replacing(text -> Failures.masked(text, values.values())));
    }
  }

  private static HttpUriRequestBase webhookRequest(
      Section target, Map<String, String> secrets, RenderedMessage message) throws IOException {
    Map<String, Object> variables = message.variables();
    variables.put("secrets", secrets);
    String method = target.get("method").orElseThrow().toUpperCase(Locale.ROOT);
    HttpUriRequestBase request =
        request(method, Templates.text(target.get("url").orElseThrow(), variables));
    for (String text : target.all("header")) {
      NamedValue header = NamedValue.parse(text);
      if (!OWN_HEADERS.contains(header.name().toLowerCase(Locale.ROOT))) {
        request.addHeader(header.name(), headerValue(Templates.text(header.text(), variables)));
      }
    }
    String body = Templates.text(NamedValue.decode(target.get("body").orElse("")), variables);
    if (!body.isEmpty()) {
      request.setEntity(new ByteArrayEntity(body.getBytes(UTF_8), null));
    }
    return request;
  }

  void toGotify(Section target, Secret token, Optional<HttpProxy> proxy, RenderedMessage message)
      throws IOException {
    deliver(text -> gotifyRequest(target, token, text), proxy, message);
  }

  private static HttpUriRequestBase gotifyRequest(
      Section target, Secret token, RenderedMessage message) throws IOException {
    HttpUriRequestBase request =
        request("POST", target.get("server").orElseThrow().replaceFirst("/+$", "") + "/message");
    request.addHeader("X-Gotify-Key", headerValue(token.reveal()));
    request.addHeader("Content-Type", "application/json");
    int priority =
        switch (message.notification().severity()) {
          case INFO -> 1;
          case NOTICE, UNKNOWN -> 3;
          case WARNING -> 5;
          case ERROR -> 9;
        };
    Map<String, Object> body =
        Map.of("title", message.title(), "message", message.text(), "priority", priority);
    request.setEntity(new ByteArrayEntity(JsonMapper.shared().writeValueAsBytes(body), null));
    return request;
  }

  /** Repeats a message that may be too long with less and less of its text. */
  private void deliver(Request request, Optional<HttpProxy> proxy, RenderedMessage message)
      throws IOException {
    HttpUriRequestBase whole = request.of(message);
    int status = send(whole, proxy);
    for (int length : LENGTHS) {
      if (!TOO_LONG.contains(status)) {
        break;
      }
      RenderedMessage shorter = message.shortened(length);
      if (!shorter.equals(message)) {
        status = send(request.of(shorter), proxy);
      }
    }
    if (status / 100 != 2) {
      Message refusal =
          Message.of(
              "notification.send.http-status",
              "{host} returned HTTP status {status}",
              whole.getAuthority().getHostName(),
              status);
      throw new ExplainedIOException(
          proxy.isEmpty()
              ? refusal
              : Message.of(
                  "notification.send.through-proxy",
                  "{refusal}, through the datacenter's HTTP proxy",
                  refusal));
    }
  }

  /** One line of printable ASCII; other text becomes an encoded word (RFC 2047). */
  private static String headerValue(String text) {
    String line = text.replaceAll("\\p{Cc}+", " ").strip();
    return line.chars().allMatch(c -> c < 0x7f)
        ? line
        : "=?UTF-8?B?" + Base64.getEncoder().encodeToString(line.getBytes(UTF_8)) + "?=";
  }

  private static HttpUriRequestBase request(String method, String url) throws IOException {
    try {
      return new HttpUriRequestBase(method, new URI(new URI(url).toASCIIString()));
    } catch (IllegalArgumentException invalid) {
      throw new ExplainedIOException(
          Message.of("notification.send.url-host", "the URL has an invalid host or port"));
    } catch (java.net.URISyntaxException invalid) {
      throw new ExplainedIOException(
          Message.of(
              "notification.send.url-invalid",
              "the URL is invalid at position {position}: use {helper} for variables",
              invalid.getIndex(),
              "{{ url-encode NAME }}"));
    }
  }

  /** Returns the HTTP status. */
  private int send(HttpUriRequestBase request, Optional<HttpProxy> proxy) throws IOException {
    if (request.getAuthority() == null) {
      throw new ExplainedIOException(
          Message.of("notification.send.url-host", "the URL has an invalid host or port"));
    }
    String host = request.getAuthority().getHostName();
    moveCredentialsToHeader(request);
    // The socket's timeout alone would let a server that sends slowly block all other targets.
    CompletableFuture<Void> deadline =
        CompletableFuture.runAsync(
            request::cancel,
            CompletableFuture.delayedExecutor(2 * timeout.toMillis(), TimeUnit.MILLISECONDS));
    int status;
    try (CloseableHttpClient client = client(proxy)) {
      ClassicHttpResponse response = client.executeOpen(null, request, null);
      status = response.getCode();
      request.cancel(); // the body is not needed, and may be endless
    } catch (IOException | IllegalArgumentException | IllegalStateException failed) {
      throw new ExplainedIOException(
          Message.verbatim(host)
              .then(
                  ": ",
                  request.isCancelled()
                      ? Message.of("notification.send.timeout", "the request timed out")
                      : Failures.reason(failed)));
    } finally {
      deadline.cancel(false);
    }
    return status;
  }

  /** HTTP does not allow {@code user:password@} in a request. */
  private static void moveCredentialsToHeader(HttpUriRequestBase request) {
    var authority = request.getAuthority();
    if (authority.getUserInfo() != null) {
      String login = URLDecoder.decode(authority.getUserInfo().replace("+", "%2B"), UTF_8);
      request.setHeader(
          "Authorization", "Basic " + Base64.getEncoder().encodeToString(login.getBytes(UTF_8)));
      request.setAuthority(
          new org.apache.hc.core5.net.URIAuthority(authority.getHostName(), authority.getPort()));
    }
  }

  private CloseableHttpClient client(Optional<HttpProxy> proxy) {
    ConnectionConfig limits =
        ConnectionConfig.custom()
            .setConnectTimeout(Timeout.of(timeout))
            .setSocketTimeout(Timeout.of(timeout))
            .build();
    HttpClientBuilder builder =
        HttpClients.custom()
            .setConnectionManager(
                PoolingHttpClientConnectionManagerBuilder.create()
                    .setTlsSocketStrategy(
                        new DefaultClientTlsStrategy(TrustedAuthorities.context(authorities)))
                    .setDefaultConnectionConfig(limits)
                    .build())
            .setDefaultRequestConfig(
                RequestConfig.custom().setProtocolUpgradeEnabled(false).build())
            .setUserAgent("Quorate")
            .disableRedirectHandling() // a redirect would take the secrets to another server
            .disableAutomaticRetries()
            .disableCookieManagement()
            .disableContentCompression();
    proxy.ifPresent(via -> useProxy(builder, via));
    return builder.build();
  }

  private static void useProxy(HttpClientBuilder builder, HttpProxy proxy) {
    HttpHost host = new HttpHost(proxy.host(), proxy.port());
    builder.setProxy(host);
    proxy
        .login()
        .ifPresent(login ->
            builder.setDefaultCredentialsProvider(
                CredentialsProviderBuilder.create()
                    .add(new AuthScope(host), login.user(), login.password().reveal().toCharArray())
                    .build()));
  }
}
