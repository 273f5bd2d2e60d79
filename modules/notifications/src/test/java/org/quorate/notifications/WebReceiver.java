package org.quorate.notifications;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToIntFunction;

/** An HTTP server on loopback that records its requests. */
public final class WebReceiver implements AutoCloseable {
  public record Received(String method, String uri, Headers headers, String body) {}

  public final List<Received> requests = new CopyOnWriteArrayList<>();
  public volatile ToIntFunction<Received> status = _ -> 200;
  private final HttpServer server;

  public WebReceiver() throws IOException {
    this(HttpServer.create());
  }

  public WebReceiver(HttpServer unbound) throws IOException {
    server = unbound;
    server.bind(new InetSocketAddress("127.0.0.1", 0), 0);
    server.createContext("/", this::answer);
    server.start();
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      Received request =
          new Received(
              exchange.getRequestMethod(),
              exchange.getRequestURI().toString(),
              exchange.getRequestHeaders(),
              new String(exchange.getRequestBody().readAllBytes(), UTF_8));
      requests.add(request);
      exchange.getResponseHeaders().add("Location", "/moved");
      exchange.getResponseHeaders().add("Proxy-Authenticate", "Basic realm=\"proxy\"");
      exchange.sendResponseHeaders(status.applyAsInt(request), -1);
    }
  }

  public String address() {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
