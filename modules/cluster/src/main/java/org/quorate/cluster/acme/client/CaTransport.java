package org.quorate.cluster.acme.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Flow;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSession;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.classic.methods.HttpUriRequestBase;
import org.apache.hc.client5.http.config.ConnectionConfig;
import org.apache.hc.client5.http.impl.auth.CredentialsProviderBuilder;
import org.apache.hc.client5.http.impl.classic.CloseableHttpClient;
import org.apache.hc.client5.http.impl.classic.HttpClientBuilder;
import org.apache.hc.client5.http.impl.classic.HttpClients;
import org.apache.hc.client5.http.impl.io.ManagedHttpClientConnectionFactory;
import org.apache.hc.client5.http.impl.io.PoolingHttpClientConnectionManagerBuilder;
import org.apache.hc.client5.http.ssl.DefaultClientTlsStrategy;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.io.entity.ByteArrayEntity;
import org.apache.hc.core5.util.Timeout;
import org.quorate.cluster.acme.challenge.ExchangeTimeout;
import org.quorate.linux.tls.HttpProxy;
import org.quorate.model.Message;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.model.io.ReadLimit;

/**
 * Sends acme4j's requests, with limits on time and size. It does not use the JDK's client, which
 * sends no password to a proxy for HTTPS.
 */
record CaTransport(SSLContext tls, Optional<HttpProxy> proxy, Duration limit) {
  private static final ReadLimit RESPONSE_LIMIT = ReadLimit.kibibytes(256);
  private static final int HEADERS_MAX = 100;
  private static final int HEADER_MAX_BYTES = 8192;

  HttpResponse<InputStream> send(HttpRequest original) throws IOException {
    if (!"https".equalsIgnoreCase(original.uri().getScheme())) {
      throw new ExplainedIOException(
          Message.of("acme.not-https", "ACME requires URLs that begin with https://"));
    }
    HttpUriRequestBase request = new HttpUriRequestBase(original.method(), original.uri());
    original
        .headers()
        .map()
        .forEach((name, values) -> values.forEach(value -> request.addHeader(name, value)));
    original
        .bodyPublisher()
        .filter(body -> body.contentLength() > 0)
        .ifPresent(body -> request.setEntity(new ByteArrayEntity(bytes(body), null)));
    ExchangeTimeout deadline = new ExchangeTimeout(limit, request::cancel);
    try (deadline;
        CloseableHttpClient client = client()) {
      try {
        return read(original, client.executeOpen(null, request, null));
      } finally {
        request.cancel(); // closing the response would read an endless body to its end
      }
    } catch (IOException | IllegalStateException failed) {
      Message why =
          ErrorText.innermost(failed) instanceof GeneralSecurityException
              ? Message.of(
                  "acme.untrusted",
                  "its certificate is not trusted: check the clock, or add its CA with"
                      + " update-ca-certificates")
              : deadline.explain(failed);
      throw new ExplainedIOException(
          proxy.isEmpty()
              ? why
              : Message.of(
                  "acme.through-proxy", "{cause}, through the datacenter's HTTP proxy", why));
    }
  }

  private static Received read(HttpRequest request, ClassicHttpResponse response)
      throws IOException {
    Map<String, List<String>> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (Header header : response.getHeaders()) {
      headers.computeIfAbsent(header.getName(), _ -> new ArrayList<>()).add(header.getValue());
    }
    headers.remove("Content-Encoding"); // not requested, and acme4j would expand it without a limit
    // acme4j would add Retry-After's seconds to the CA's time, but the pause uses the local clock.
    headers.remove("Date");
    HttpEntity entity = response.getEntity();
    byte[] body =
        entity == null
            ? new byte[0]
            : RESPONSE_LIMIT.readBytes(entity.getContent(), "the response");
    return new Received(
        request,
        response.getCode(),
        HttpHeaders.of(headers, (name, value) -> !isInvalidNonce(name, value)),
        new ByteArrayInputStream(body));
  }

  /** A client must ignore it (RFC 8555, section 6.5.1), but acme4j would fail. */
  private static boolean isInvalidNonce(String header, String value) {
    return header.equalsIgnoreCase("Replay-Nonce") && !value.matches("[A-Za-z0-9_-]+");
  }

  private CloseableHttpClient client() {
    var headerLimits =
        Http1Config.custom()
            .setMaxHeaderCount(HEADERS_MAX)
            .setMaxLineLength(HEADER_MAX_BYTES)
            .build();
    HttpClientBuilder builder =
        HttpClients.custom()
            .setConnectionManager(
                PoolingHttpClientConnectionManagerBuilder.create()
                    .setConnectionFactory(
                        ManagedHttpClientConnectionFactory.builder()
                            .http1Config(headerLimits)
                            .build())
                    .setTlsSocketStrategy(new DefaultClientTlsStrategy(tls))
                    // Leaves time for the server's next address.
                    .setDefaultConnectionConfig(
                        ConnectionConfig.custom()
                            .setConnectTimeout(Timeout.of(limit.dividedBy(3)))
                            .setSocketTimeout(Timeout.of(limit))
                            .build())
                    .build())
            .disableRedirectHandling()
            .disableAutomaticRetries()
            .disableCookieManagement()
            .disableContentCompression();
    proxy.ifPresent(via -> {
      HttpHost host = new HttpHost(via.host(), via.port());
      builder.setProxy(host);
      via.login()
          .ifPresent(login ->
              builder.setDefaultCredentialsProvider(
                  CredentialsProviderBuilder.create()
                      .add(
                          new AuthScope(host),
                          login.user(),
                          login.password().reveal().toCharArray())
                      .build()));
    });
    return builder.build();
  }

  private static byte[] bytes(HttpRequest.BodyPublisher body) {
    HttpResponse.BodySubscriber<byte[]> collector = HttpResponse.BodySubscribers.ofByteArray();
    body.subscribe(
        new Flow.Subscriber<ByteBuffer>() {
          @Override
          public void onSubscribe(Flow.Subscription subscription) {
            collector.onSubscribe(subscription);
          }

          @Override
          public void onNext(ByteBuffer part) {
            collector.onNext(List.of(part));
          }

          @Override
          public void onError(Throwable failure) {
            collector.onError(failure);
          }

          @Override
          public void onComplete() {
            collector.onComplete();
          }
        });
    return collector.getBody().toCompletableFuture().join();
  }

  private record Received(
      HttpRequest request, int statusCode, HttpHeaders headers, InputStream body)
      implements HttpResponse<InputStream> {
    @Override
    public Optional<HttpResponse<InputStream>> previousResponse() {
      return Optional.empty();
    }

    @Override
    public Optional<SSLSession> sslSession() {
      return Optional.empty();
    }

    @Override
    public URI uri() {
      return request.uri();
    }

    @Override
    public HttpClient.Version version() {
      return HttpClient.Version.HTTP_1_1;
    }
  }
}
