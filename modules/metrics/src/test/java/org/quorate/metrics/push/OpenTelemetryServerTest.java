package org.quorate.metrics.push;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.quorate.model.config.Section;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

class OpenTelemetryServerTest {
  private static final List<Map<String, Object>> ROWS =
      List.of(
          Map.of("type", "node", "node", "node1", "uptime", 5),
          Map.of("type", "qemu", "node", "node1", "vmid", 100, "name", "a\"b", "netin", 7));

  @Test
  void metricsArePostedAsCompressedOtlpWithTheConfiguredHeaders() throws Exception {
    List<JsonNode> bodies = new CopyOnWriteArrayList<>();
    List<String> tokens = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1/metrics",
        exchange -> {
          bodies.add(JsonMapper.shared().readTree(new GZIPInputStream(exchange.getRequestBody())));
          tokens.add(exchange.getRequestHeaders().getFirst("X-Token"));
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    try (HttpClient http = HttpClient.newHttpClient()) {
      Section settings =
          Section.of("opentelemetry", "otel")
              .with("server", "127.0.0.1")
              .with("port", Integer.toString(server.getAddress().getPort()))
              .with("otel-protocol", "http")
              .with(
                  "otel-headers",
                  Base64.getEncoder().encodeToString("{\"X-Token\":\"t\"}".getBytes(UTF_8)));
      new OpenTelemetryServer(settings)
          .send(ROWS, Map.of("proxmox.node", "node1"), Instant.ofEpochSecond(9), () -> http);
      new OpenTelemetryServer(settings.with("otel-max-body-size", "100"))
          .send(ROWS, Map.of(), Instant.EPOCH, () -> http);
    } finally {
      server.stop(0);
    }
    assertThat(tokens).as("one request, then one for each row").containsExactly("t", "t", "t");
    JsonNode metrics = bodies.getFirst().at("/resourceMetrics/0/scopeMetrics/0/metrics");
    assertThat(metrics.findValuesAsString("name"))
        .containsExactly("proxmox_node_uptime", "proxmox_vm_netin_total");
    assertThat(metrics.at("/1/sum/isMonotonic").asBoolean()).isTrue();
    assertThat(metrics.at("/1/sum/dataPoints/0/timeUnixNano").asString()).isEqualTo("9000000000");
    assertThat(metrics.findValuesAsString("stringValue")).contains("a\"b");
  }
}
