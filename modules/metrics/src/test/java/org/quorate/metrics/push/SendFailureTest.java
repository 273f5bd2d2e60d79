package org.quorate.metrics.push;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.HttpClient;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.quorate.model.Secret;
import org.quorate.model.config.Section;
import org.quorate.model.io.ErrorText;

class SendFailureTest {
  /** Enough for many datagrams: the kernel reports a closed UDP port at a later one. */
  private static final List<Map<String, Object>> ROWS =
      Collections.nCopies(500, Map.of("type", "node", "node", "node1", "uptime", 5));

  @ParameterizedTest
  @CsvSource({
    "graphite, proto, udp, nothing listens on its UDP port",
    "graphite, proto, tcp, refused",
    "influxdb, influxdbproto, udp, nothing listens on its UDP port",
    "influxdb, influxdbproto, http, refused",
    "opentelemetry, otel-protocol, http, refused"
  })
  void aServerThatDoesNotListenIsNamedAsTheCause(String type, String key, String way, String why)
      throws Exception {
    // A port that is bound without listening refuses connections, and no other test can take it.
    try (Socket closed = new Socket();
        HttpClient http = HttpClient.newHttpClient()) {
      closed.bind(new InetSocketAddress("127.0.0.1", 0));
      Section server =
          Section.of(type, "one")
              .with("server", "127.0.0.1")
              .with("port", String.valueOf(closed.getLocalPort()))
              .with(key, way);
      Exception failure =
          Assertions.catchException(() -> {
            if (type.equals(OpenTelemetryServer.TYPE)) {
              new OpenTelemetryServer(server).send(ROWS, Map.of(), Instant.EPOCH, () -> http);
            } else {
              new MetricServer(server, Secret.of("")).send(Measurement.of(ROWS), 0, () -> http);
            }
          });
      assertThat(ErrorText.describe(failure)).contains(why);
    }
  }
}
