package org.quorate.api.forward;

import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.net.http.WebSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.DownloadAnswer;
import org.quorate.api.ErrorBody;
import org.quorate.api.JsonParameters;
import org.quorate.api.Method;
import org.quorate.api.NodeForwarder;
import org.quorate.api.Page;
import org.quorate.api.PlainText;
import org.quorate.api.Request;
import org.quorate.api.Upload;
import org.quorate.api.Verb;
import org.quorate.api.WarningHeader;
import org.quorate.api.console.ConsoleBackend;
import org.quorate.api.remote.link.FramedTunnel;
import org.quorate.api.remote.link.TunnelRequest;
import org.quorate.cluster.pki.NodeTls;
import org.quorate.cluster.route.NodeRoutes;
import org.quorate.cluster.route.SharedNetwork;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Secret;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Forwards a request to the node that it names. The node certificate authenticates the sender; the
 * original user is passed in a header, along with the user's ticket if there is one, so that a
 * Proxmox VE node accepts it too.
 */
public final class HttpsNodes implements NodeForwarder {
  /** A dead node's address answers nothing; an administrator should not wait longer for that. */
  static final Duration CONNECT_TIMEOUT = NodeRoutes.Timing.DEFAULT.limit();

  /** The longest that synchronous methods take (allocating disks on slow storage). */
  static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(60);

  /** Allows a large image over a slow link; the sender may cancel at any time. */
  private static final Duration TRANSFER_TIMEOUT = Duration.ofHours(12);

  private static final JsonMapper JSON = JsonMapper.shared();

  /** Where a node's API listens. */
  public record Address(String host, int port) {
    URI uri(String path) {
      String literal = host.indexOf(':') >= 0 ? "[" + host + "]" : host;
      // A path from the command line is not encoded, and an ISO image's name may have these.
      String encoded = path.replace(" ", "%20").replace("[", "%5B").replace("]", "%5D");
      return URI.create("https://" + literal + ":" + port + "/api2/json" + encoded);
    }
  }

  /** See {@link NodeRoutes#forCall}. */
  @FunctionalInterface
  public interface Fallback {
    Optional<SharedNetwork> to(NodeName node) throws ConnectException, InterruptedException;
  }

  private final NodeTls tls;
  private final Fallback fallback;
  private final Function<NodeName, Optional<Address>> addresses;
  private final NodeConnections connections = new NodeConnections(this::client);

  public HttpsNodes(NodeTls tls, Function<NodeName, Optional<Address>> addresses) {
    this(tls, addresses, _ -> Optional.empty());
  }

  public HttpsNodes(
      NodeTls tls, Function<NodeName, Optional<Address>> addresses, Fallback fallback) {
    this.tls = tls;
    this.fallback = fallback;
    this.addresses = addresses;
  }

  /**
   * Uses new connections from now on, after this node's certificate has changed. An old client
   * stays usable for current callers, and closes when it is no longer used.
   */
  public void forgetConnections() {
    connections.renew();
  }

  /**
   * Aborts the requests to absent nodes, which would wait for their full timeout, and drops the
   * idle connections to all nodes: a node that reboots within Corosync's token timeout is never
   * reported absent, and it resets the next request on a connection from before its reboot.
   */
  public void membershipChanged(Collection<NodeName> absent) {
    connections.membershipChanged(absent);
  }

  @Override
  public @Nullable Object ask(NodeName node, Request request) {
    Address address =
        addresses
            .apply(node)
            .orElseThrow(() ->
                ApiException.failed(
                    Message.of(
                        "forward.unknown-node",
                        "hostname lookup '{node}' failed: no such cluster node, see 'pvecm nodes'",
                        node)));
    HttpResponse<Object> response = send(node, address, request);
    if (response.body() instanceof DownloadAnswer download) {
      return download;
    }
    if (response.headers().firstValue("Content-Type").filter(PlainText.TYPE::equals).isPresent()) {
      return new PlainText(new String((byte[]) response.body(), StandardCharsets.UTF_8));
    }
    Map<?, ?> body = body(node, response);
    if (response.statusCode() / 100 != 2) {
      throw ErrorBody.read(response.statusCode(), body);
    }
    WarningHeader.read(response.headers()::firstValue).forEach(request.warnings());
    Object data = body.get("data");
    Map<String, Object> beside = new LinkedHashMap<>();
    for (String key : Page.KEYS) {
      if (body.get(key) instanceof Object more) {
        beside.put(key, more);
      }
    }
    return !beside.isEmpty() && data instanceof List<?> rows ? new Page(rows, beside) : data;
  }

  /**
   * Opens a console that a node serves.
   *
   * @throws IOException when it refuses, or does not answer
   */
  public ConsoleBackend console(NodeName node, Request request) throws IOException {
    Address address =
        addresses.apply(node).orElseThrow(() -> new IOException("no such node '" + node + "'"));

    WebSocket.Builder builder =
        connections.forConsole(node).newWebSocketBuilder().connectTimeout(CONNECT_TIMEOUT);
    identity(request).forEach(builder::header);
    RemoteConsole console = new RemoteConsole();
    try {
      URI page =
          reachable(node, address, request)
              .uri(encoded(request.path()) + "?" + form(request.parameters()));
      return console.with(
          builder
              .buildAsync(URI.create("wss" + page.toString().substring("https".length())), console)
              .get());
    } catch (ExecutionException refused) {
      throw new IOException(node + ": the console connection was refused", refused);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", stop);
    }
  }

  /**
   * Opens a tunnel that a node has offered to the request's user.
   *
   * @throws IOException when it refuses, or does not answer
   */
  public FramedTunnel tunnel(NodeName node, Request request, Secret ticket) throws IOException {
    Address address =
        addresses.apply(node).orElseThrow(() -> new IOException("no such node '" + node + "'"));
    // No fallback network: it may be a Corosync link, which must not carry disks.
    SSLContext context = tls.asking(node);
    return TunnelRequest.connect(
            address.host(), address.port(), context, NodeTls.askingParameters(context))
        .upgrade(node, ticket, identity(request));
  }

  /** The identity headers: the original user, with the ticket if there is one. */
  private static Map<String, String> identity(Request request) {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put("PVEDisableProxy", "true");
    headers.put("PVEClientIP", request.caller().address());
    UserId user = request.caller().user();
    if (user != null) {
      headers.put("Quorate-User", user.toHeaderText());
    }
    Secret ticket = request.caller().ticket();
    if (ticket != null) {
      headers.put("Cookie", "PVEAuthCookie=" + cookieValue(ticket.reveal()));
    }
    Secret csrf = request.caller().csrf();
    if (csrf != null) {
      headers.put("CSRFPreventionToken", csrf.reveal());
    }
    return headers;
  }

  /** Tickets of 0.2.0 contain the user's name as it is, which a cookie may not hold. */
  private static String cookieValue(String ticket) {
    return ticket.matches("[A-Za-z0-9:@._+/=-]*")
        ? ticket
        : URLEncoder.encode(ticket, StandardCharsets.UTF_8);
  }

  /** How long to wait for the answer. */
  static Duration timeout(Request request) {
    return switch (request.waits()) {
      case BACKUP_FILES, DOWNLOAD -> DownloadAnswer.PREPARATION;
      case VOLUMES -> TRANSFER_TIMEOUT;
      case NOTHING, STORAGE -> request.upload() == null ? ANSWER_TIMEOUT : TRANSFER_TIMEOUT;
    };
  }

  private static HttpRequest http(Address address, Request request) {
    String form = form(request.parameters());
    Upload upload = request.upload();
    boolean inBody = upload == null && (request.verb() == Verb.POST || request.verb() == Verb.PUT);
    String query = inBody || form.isEmpty() ? "" : "?" + form;
    HttpRequest.Builder out =
        HttpRequest.newBuilder(address.uri(encoded(request.path()) + query))
            .timeout(timeout(request));
    identity(request).forEach(out::header);
    if (upload != null) {
      // Its length has to be known: chunked bodies are refused.
      return out.header("Content-Type", upload.contentType())
          .POST(
              HttpRequest.BodyPublishers.fromPublisher(
                  HttpRequest.BodyPublishers.ofInputStream(upload::stream), upload.length()))
          .build();
    }
    if (inBody) {
      out.header("Content-Type", "application/x-www-form-urlencoded");
      return out.method(request.verb().name(), HttpRequest.BodyPublishers.ofString(form)).build();
    }
    return out.method(request.verb().name(), HttpRequest.BodyPublishers.noBody()).build();
  }

  /**
   * A client's raw path ({@code @} and {@code :} in UPIDs are fine) may contain characters that a
   * URI cannot.
   */
  private static String encoded(String path) {
    StringBuilder out = new StringBuilder();
    for (byte b : path.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      if ((Character.isLetterOrDigit(c) && c < 0x80) || "/-._~%!$&'()*+,;=:@".indexOf(c) >= 0) {
        out.append(c);
      } else {
        out.append(String.format("%%%02X", (int) c));
      }
    }
    return out.toString();
  }

  /**
   * Values joined by NUL are lists again on the other side. They go as repeated keys, unless those
   * would exceed the limit on parameters, as a long JSON array may.
   */
  private static String form(Map<String, String> parameters) {
    List<String> pairs = new ArrayList<>();
    long items =
        parameters.values().stream()
            .mapToLong(value -> 1 + value.chars().filter(c -> c == 0).count())
            .sum();
    boolean repeat = items <= JsonParameters.MAX_PARAMETERS;
    parameters.forEach((name, value) -> {
      for (String item : repeat ? value.split("\0", -1) : new String[] {value}) {
        pairs.add(
            URLEncoder.encode(name, StandardCharsets.UTF_8)
                + "="
                + URLEncoder.encode(item, StandardCharsets.UTF_8));
      }
    });
    return String.join("&", pairs);
  }

  private HttpResponse<Object> send(NodeName node, Address usual, Request request) {
    try {
      // Taken first, so that the request is aborted if the node leaves while its address is tested.
      HttpClient client = connections.forRequest(node);
      return client.send(
          http(reachable(node, usual, request), request), RemoteDownload.orBytes(node));
    } catch (HttpConnectTimeoutException e) {
      throw new ApiException(
          CONNECT_FAILED, Message.of("forward.timeout", "{node}: Connection timed out", node));
    } catch (HttpTimeoutException e) {
      throw new ApiException(
          ANSWER_FAILED, Message.of("forward.timeout", "{node}: Connection timed out", node));
    } catch (ConnectException e) {
      throw new ApiException(
          CONNECT_FAILED,
          Message.of(
              "forward.unreachable", "{node}: {cause}", node, reason(e, "Connection refused")));
    } catch (SSLException e) {
      ApiException untrusted =
          new ApiException(
              ANSWER_FAILED,
              Message.of(
                  "forward.tls", "{node}: tls failure: {cause}", node, reason(e, "handshake")));
      untrusted.initCause(e);
      throw untrusted;
    } catch (IOException e) {
      // The HTTP client's own messages, such as "shutdownNow", mean nothing to an administrator.
      ApiException broken =
          new ApiException(
              ANSWER_FAILED,
              Message.of(
                  "forward.broken",
                  "{node}: Connection broken before a response was received",
                  node));
      broken.initCause(e);
      throw broken;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(
          ANSWER_FAILED, Message.of("forward.interrupted", "{node}: interrupted", node));
    }
  }

  private Address reachable(NodeName node, Address usual, Request request)
      throws ConnectException, InterruptedException {
    Optional<SharedNetwork> network = fallback.to(node);
    if (request.upload() != null && network.filter(SharedNetwork::carriesCorosync).isPresent()) {
      throw new ApiException(
          CONNECT_FAILED,
          Message.of(
              "forward.upload-over-corosync",
              "{node}: unreachable at {address}, and uploads are not sent over a Corosync link: repair that network first",
              node,
              usual.host()));
    }
    if (network.filter(SharedNetwork::carriesCorosync).isPresent()
        && request.waits() == Method.Wait.DOWNLOAD) {
      throw new ApiException(
          CONNECT_FAILED,
          Message.of(
              "forward.download-over-corosync",
              "{node}: unreachable at {address}, and downloads are not sent over a Corosync link: repair that network first",
              node,
              usual.host()));
    }
    return network.map(other -> new Address(other.host(), usual.port())).orElse(usual);
  }

  private HttpClient client(NodeName node) {
    SSLContext context = tls.asking(node);
    return HttpClient.newBuilder()
        .sslContext(context)
        .sslParameters(NodeTls.askingParameters(context))
        .connectTimeout(CONNECT_TIMEOUT)
        .version(HttpClient.Version.HTTP_1_1)
        .build();
  }

  private static String reason(Exception e, String fallback) {
    String message = ErrorText.describe(e);
    return message == null || message.isBlank() ? fallback : message;
  }

  private static Map<?, ?> body(NodeName node, HttpResponse<Object> response) {
    try {
      if (JSON.readValue((byte[]) response.body(), Object.class) instanceof Map<?, ?> map) {
        return map;
      }
    } catch (JacksonException notJson) {
      // A proxy's page, or nothing at all: the status is all we know.
    }
    throw new ApiException(
        ANSWER_FAILED,
        Message.of(
            "forward.not-json",
            "{node} returned status {status} without a JSON body",
            node,
            response.statusCode()));
  }
}
