package org.quorate.bench.node;

import io.helidon.common.socket.SocketOptions;
import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.WebServer;
import io.helidon.webserver.http.HttpRouting;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.api.rest.ServerTls;
import org.quorate.bench.node.HttpsConnection.Reply;
import org.quorate.cluster.pki.ClusterKeys;
import org.quorate.cluster.pki.NodeTls;
import org.quorate.model.NodeName;

/**
 * Runs inside a node beside {@code quorate-api}: the same web server with the same certificate,
 * whose only handler sends what the real one answered to the first such request.
 */
public final class BareServer {
  private static final String AUTHORIZATION = "Authorization";

  private final int original;
  private final Map<String, Reply> replies = new ConcurrentHashMap<>();

  private BareServer(int original) {
    this.original = original;
  }

  /** Arguments: the port to listen on, the real server's port, the node's name. */
  @SuppressWarnings("SystemOut") // the parent process reads this
  public static void main(String[] arguments) throws IOException {
    BareServer bare = new BareServer(Integer.parseInt(arguments[1]));
    NodeTls tls = NodeTls.load(new ClusterKeys(Path.of("/etc/pve")), new NodeName(arguments[2]));
    WebServer server =
        ServerTls.configure(WebServer.builder(), tls.serving())
            .port(Integer.parseInt(arguments[0]))
            .connectionOptions(SocketOptions.builder().tcpNoDelay(true).build())
            .routing((HttpRouting.Builder routing) -> routing.any(bare::handle))
            .build()
            .start();
    System.out.println(server.isRunning() ? NodeProgram.READY : "no port");
  }

  private void handle(ServerRequest request, ServerResponse response) {
    Reply reply =
        replies.computeIfAbsent(
            request.prologue().uriPath().rawPath() + "?" + request.prologue().query().rawValue(),
            path -> original(path, request.headers().get(HeaderNames.create(AUTHORIZATION)).get()));
    response.status(Status.create(reply.status()));
    response.header(HeaderNames.CONTENT_TYPE, "application/json;charset=UTF-8");
    response.send(reply.body());
  }

  private Reply original(String path, String authorization) {
    try (HttpsConnection connection = new HttpsConnection(original)) {
      return connection.ask(
          "GET %s HTTP/1.1\r\nHost: localhost\r\n%s: %s\r\n\r\n"
              .formatted(path, AUTHORIZATION, authorization)
              .getBytes(StandardCharsets.US_ASCII));
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }
}
