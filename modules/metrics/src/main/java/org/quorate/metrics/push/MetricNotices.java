package org.quorate.metrics.push;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.quorate.model.Message;
import org.quorate.model.config.FileNotice;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.SectionConfig;

/** Finds what has no effect in status.cfg. */
public final class MetricNotices {
  private static final Map<String, KnownOptions> OPTIONS =
      Map.of(
          MetricServer.GRAPHITE,
          common("path").numbers("mtu timeout").choice("proto", "udp", "tcp"),
          MetricServer.INFLUX,
          common("organization bucket api-path-prefix")
              .numbers("mtu timeout max-body-size")
              .flags("verify-certificate")
              .choice("influxdbproto", "udp", "http", "https")
              .withoutEffect(
                  "token",
                  Message.of(
                      "option-notice.metric-token",
                      "set the token with 'pvesh set /cluster/metrics/server/ID'")),
          OpenTelemetryServer.TYPE,
          common("otel-path otel-headers otel-resource-attributes")
              .numbers("otel-timeout otel-max-body-size")
              .flags("otel-verify-ssl")
              .choice("otel-protocol", "http", "https")
              .choice("otel-compression", "none", "gzip"));

  private MetricNotices() {}

  private static KnownOptions common(String more) {
    return KnownOptions.of("server " + more).numbers("port").flags("disable");
  }

  /** The notices about this text of the file. */
  public static List<FileNotice> of(String text) {
    SectionConfig config = SectionConfig.parse(text);
    String[] types = OPTIONS.keySet().stream().sorted().toArray(String[]::new);
    List<FileNotice> notices = new ArrayList<>(config.notices(MetricServers.FILE, types));
    OPTIONS.forEach(
        (type, options) -> notices.addAll(options.notices(MetricServers.FILE, config, type)));
    return notices;
  }
}
