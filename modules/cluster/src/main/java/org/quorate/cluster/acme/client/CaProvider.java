package org.quorate.cluster.acme.client;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.DefaultConnection;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.provider.GenericAcmeProvider;

/** Makes acme4j use a {@link CaTransport}. */
final class CaProvider extends GenericAcmeProvider {
  private final CaTransport transport;

  CaProvider(CaTransport transport) {
    this.transport = transport;
  }

  Session session(URI directory) {
    return new Session(directory, this) {
      /** None is needed, and each has a thread. */
      @Override
      public @Nullable HttpClient getHttpClient() {
        return null;
      }
    };
  }

  @Override
  public Connection connect(URI directory, NetworkSettings settings, @Nullable HttpClient none) {
    return new DefaultConnection(createHttpConnector(settings, none)) {
      @Override
      protected void sendRequest(Session session, URL url, Consumer<HttpRequest.Builder> content)
          throws IOException {
        HttpRequest.Builder request = httpConnector.createRequestBuilder(url);
        content.accept(request);
        lastResponse = transport.send(request.build());
      }
    };
  }
}
