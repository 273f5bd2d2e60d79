package org.quorate.api.remote.link;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.quorate.api.ApiException;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Secret;
import org.quorate.model.io.ExplainedIOException;

/** A TLS connection on which a tunnel can be requested, by an HTTP upgrade. */
public final class TunnelRequest {
  public static final String PROTOCOL = "quorate-tunnel";

  /** The path of the method, after the node's name. */
  public static final String METHOD = "/remote-peer/tunnel";

  /** Has the ticket, which proxies would log as part of the URL. */
  public static final String PARAMETERS = "Quorate-Parameters";

  /** For TCP, and for each step of the TLS handshake. */
  static final Duration CONNECT_LIMIT = Duration.ofSeconds(8);

  /** The node may have to connect to another one first. */
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(40);

  private static final int MAX_HEAD_BYTES = 16 << 10;
  private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3}) ?([^\\r\\n]*)");

  private final Socket transport;
  private final SSLSocket tls;

  private TunnelRequest(Socket transport, SSLSocket tls) {
    this.transport = transport;
    this.tls = tls;
  }

  /** Connects and verifies the server; nothing has been sent if it fails. */
  public static TunnelRequest connect(
      String host, int port, SSLContext context, SSLParameters parameters) throws IOException {
    Socket transport = new Socket(Proxy.NO_PROXY);
    try {
      transport.setTcpNoDelay(true);
      transport.connect(new InetSocketAddress(host, port), (int) CONNECT_LIMIT.toMillis());
      transport.setSoTimeout((int) CONNECT_LIMIT.toMillis());
      SSLSocket tls =
          (SSLSocket) context.getSocketFactory().createSocket(transport, host, port, true);
      tls.setSSLParameters(parameters);
      tls.startHandshake();
      return new TunnelRequest(transport, tls);
    } catch (IOException | RuntimeException failed) {
      transport.close();
      throw failed;
    }
  }

  /**
   * @param credentials the headers that authenticate the caller
   * @throws ApiException the server's refusal
   */
  public FramedTunnel upgrade(NodeName node, Secret ticket, Map<String, String> credentials)
      throws IOException {
    try {
      StringBuilder request = new StringBuilder();
      request.append("GET /api2/json/nodes/").append(node).append(METHOD).append(" HTTP/1.1\r\n");
      Map<String, String> headers = new LinkedHashMap<>(credentials);
      headers.put("Host", node.value());
      headers.put("Connection", "Upgrade");
      headers.put("Upgrade", PROTOCOL);
      headers.put(
          PARAMETERS, "ticket=" + URLEncoder.encode(ticket.reveal(), StandardCharsets.UTF_8));
      headers.forEach((name, value) -> request.append(name + ": " + value + "\r\n"));
      tls.setSoTimeout((int) ANSWER_LIMIT.toMillis());
      tls.getOutputStream().write((request + "\r\n").getBytes(StandardCharsets.US_ASCII));
      Matcher status = STATUS.matcher(head());
      if (!status.lookingAt() || status.group(1).equals("200")) {
        throw new ExplainedIOException(
            Message.of(
                "remote.no-upgrade",
                "node {node} did not open the tunnel: see the journal of quorate-api on both nodes, and allow HTTP upgrades in any proxy between them",
                node));
      } else if (!status.group(1).equals("101")) {
        throw ApiException.remote(
            Integer.parseInt(status.group(1)), Message.verbatim(status.group(2)), Map.of());
      }
      return FramedTunnel.over(transport, tls);
    } catch (IOException | RuntimeException failed) {
      transport.close();
      throw failed;
    }
  }

  /** Reads no byte after the empty line. */
  private String head() throws IOException {
    StringBuilder head = new StringBuilder();
    InputStream in = tls.getInputStream();
    while (head.length() < MAX_HEAD_BYTES && head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("the connection was closed without a response");
      }
      head.append((char) next);
    }
    return head.toString();
  }
}
