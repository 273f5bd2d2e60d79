package org.quorate.metrics.push;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.quorate.linux.tls.UnverifiedTls;
import org.quorate.model.Secret;
import org.quorate.model.config.Section;

/**
 * One server of {@code status.cfg}, and the protocol for sending to it.
 *
 * @param token for InfluxDB over HTTP; empty when it needs none
 */
public record MetricServer(Section settings, Secret token) {
  public static final String INFLUX = "influxdb";
  public static final String GRAPHITE = "graphite";

  private static final int HEADERS = 28;
  private static final int MTU = 1500;
  private static final int BODY = 25_000_000;

  /** Sends all metrics; UDP datagrams may be lost. */
  public void send(List<Measurement> metrics, long seconds, Supplier<HttpClient> http)
      throws IOException, InterruptedException {
    boolean influx = settings.type().equals(INFLUX);
    String root = settings.get("path").orElse("proxmox");
    List<String> lines =
        metrics.stream()
            .flatMap(one ->
                influx
                    ? java.util.stream.Stream.of(one.influx(seconds))
                    : one.graphite(root, seconds).stream())
            .toList();
    String way = settings.get(influx ? "influxdbproto" : "proto").orElse("udp");
    switch (way) {
      case "udp" -> byDatagrams(lines);
      case "tcp" -> byStream(lines);
      default -> {
        Supplier<HttpClient> client = proven() ? http : MetricServer::unproven;
        for (String body : bodies(lines)) {
          byHttp(way, body, client);
        }
      }
    }
  }

  private boolean proven() {
    return settings.flag("verify-certificate", true);
  }

  /** The administrator disabled certificate verification for this server. */
  private static HttpClient unproven() {
    return HttpClient.newBuilder().sslContext(UnverifiedTls.context()).build();
  }

  /** Batches lines up to the server's maximum body size; a longer line is sent alone. */
  private List<String> bodies(List<String> lines) {
    int room = number("max-body-size", BODY);
    List<String> bodies = new ArrayList<>();
    StringBuilder body = new StringBuilder();
    int size = 0;
    for (String line : lines) {
      int more = bytes(line).length;
      if (size > 0 && size + more > room) {
        bodies.add(body.toString());
        body.setLength(0);
        size = 0;
      }
      body.append(line);
      size += more;
    }
    bodies.add(body.toString());
    return bodies;
  }

  private InetSocketAddress address() throws IOException {
    InetSocketAddress address = new InetSocketAddress(settings.get("server").orElse(""), port());
    if (address.isUnresolved()) {
      throw new IOException("cannot resolve '" + address.getHostString() + "'");
    }
    return address;
  }

  private int port() {
    return number("port", settings.type().equals(INFLUX) ? 8089 : 2003);
  }

  private Duration limit() {
    return Duration.ofSeconds(Math.max(1, number("timeout", 1)));
  }

  private int number(String key, int fallback) {
    return settings
        .get(key)
        .filter(text -> text.matches("[0-9]{1,9}"))
        .map(Integer::parseInt)
        .orElse(fallback);
  }

  /** Batches lines into datagrams that fit the MTU. */
  private void byDatagrams(List<String> lines) throws IOException {
    int room = Math.max(512, number("mtu", MTU)) - HEADERS;
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(address());
      StringBuilder packet = new StringBuilder();
      for (String line : lines) {
        if (!packet.isEmpty() && bytes(packet.toString() + line).length > room) {
          send(socket, packet);
        }
        packet.append(line);
      }
      if (!packet.isEmpty()) {
        send(socket, packet);
      }
    }
  }

  private static void send(DatagramSocket socket, StringBuilder packet) throws IOException {
    byte[] bytes = bytes(packet.toString());
    socket.send(new DatagramPacket(bytes, bytes.length));
    packet.setLength(0);
  }

  private void byStream(List<String> lines) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(address(), (int) limit().toMillis());
      socket.getOutputStream().write(bytes(String.join("", lines)));
    }
  }

  private void byHttp(String scheme, String body, Supplier<HttpClient> http)
      throws IOException, InterruptedException {
    String host = settings.get("server").orElse("");
    String prefix = settings.get("api-path-prefix").map(text -> "/" + text).orElse("");
    URI address =
        URI.create(
            (scheme + "://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + port())
                + (prefix.replaceAll("/+", "/").replaceAll("/$", "") + "/api/v2/write?org=")
                + (encoded("organization") + "&bucket=" + encoded("bucket")));
    HttpRequest.Builder request =
        HttpRequest.newBuilder(address)
            .timeout(limit())
            .POST(HttpRequest.BodyPublishers.ofString(body));
    if (token.length() > 0) {
      try {
        request.header("Authorization", "Token " + token.reveal());
      } catch (IllegalArgumentException quotesTheToken) {
        throw new IOException(
            "the token contains characters that HTTP does not allow: set it again");
      }
    }
    HttpResponse<Void> response =
        http.get().send(request.build(), HttpResponse.BodyHandlers.discarding());
    if (response.statusCode() / 100 != 2) {
      throw new IOException("the server returned status " + response.statusCode());
    }
  }

  private String encoded(String key) {
    return URLEncoder.encode(settings.get(key).orElse("proxmox"), StandardCharsets.UTF_8);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
