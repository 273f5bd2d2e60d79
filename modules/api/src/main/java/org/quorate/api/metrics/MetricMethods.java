package org.quorate.api.metrics;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.OptionView;
import org.quorate.metrics.push.MetricServers;
import org.quorate.model.Secret;
import org.quorate.model.config.Section;
import org.quorate.model.json.OptionValue;

/** {@code /cluster/metrics/server}: the servers to which every node sends its metrics. */
public final class MetricMethods implements MethodSet {
  private static final String ALL = "/cluster/metrics/server";
  private static final String ONE = ALL + "/{id}";
  private static final Permission MAY_LOOK = Permission.on("/", "Sys.Audit");
  private static final Permission MAY_CHANGE = Permission.on("/", "Sys.Modify");
  private static final Type WORD = Type.matching("[^\\p{Cntrl}]{0,256}");

  private final MetricServers servers;

  public MetricMethods(MetricServers servers) {
    this.servers = servers;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "List the metric servers.",
            Parameters.none(),
            MAY_LOOK,
            Answering.withList(
                MetricServerRow.class,
                call -> servers.all().stream().map(one -> row(call, one)).toList())),
        new Method(
            Verb.GET,
            ONE,
            "Get a metric server's configuration.",
            Parameters.none(),
            MAY_LOOK,
            Answering.with(MetricServerRow.class, call -> row(call, servers.get(call.path("id"))))),
        new Method(
            Verb.POST,
            ONE,
            "Add a metric server.",
            options(
                    Parameters.builder()
                        .required(
                            "type",
                            Type.oneOf("influxdb", "graphite", "opentelemetry"),
                            "Server type")
                        .required(
                            "server", Type.matching("[A-Za-z0-9.:_-]{1,255}"), "Server address")
                        .required("port", Type.integer(1, 65_535), "Server port"))
                .build(),
            MAY_CHANGE,
            this::create),
        new Method(
            Verb.PUT,
            ONE,
            "Update a metric server's configuration.",
            options(
                    Parameters.builder()
                        .optional(
                            "server", Type.matching("[A-Za-z0-9.:_-]{1,255}"), "Server address")
                        .optional("port", Type.integer(1, 65_535), "Server port")
                        .optional("delete", Type.LIST, "Settings to reset to their defaults")
                        .optional(
                            "digest",
                            Type.text(64),
                            "Reject the change if the configuration no longer has this digest"))
                .build(),
            MAY_CHANGE,
            this::change),
        new Method(
            Verb.DELETE,
            ONE,
            "Remove a metric server.",
            Parameters.none(),
            MAY_CHANGE,
            this::delete));
  }

  private static Parameters.Builder options(Parameters.Builder to) {
    return to.optional("disable", Type.BOOLEAN, "Disable the metric server")
        .optional(
            "mtu", Type.integer(512, 65_536), "Maximum UDP packet size in bytes (default: 1500)")
        .optional("timeout", Type.integer(0, 10), "Timeout in seconds (default: 1)")
        .optional("proto", Type.oneOf("udp", "tcp"), "Graphite transport protocol (default: udp)")
        .optional("path", Type.matching("[A-Za-z0-9._-]{1,128}"), "Graphite path prefix")
        .optional(
            "influxdbproto", Type.oneOf("udp", "http", "https"), "InfluxDB protocol (default: udp)")
        .optional("organization", WORD, "InfluxDB organization, for HTTP (default: proxmox)")
        .optional("bucket", WORD, "InfluxDB bucket or database, for HTTP (default: proxmox)")
        .optional("api-path-prefix", Type.matching("[A-Za-z0-9/._-]{1,128}"), "Before /api/v2")
        .optional("token", WORD, "InfluxDB access token, for HTTP")
        .optional(
            "max-body-size",
            Type.integer(1, Integer.MAX_VALUE),
            "Maximum InfluxDB request size in bytes, for HTTP (default: 25000000)")
        .optional(
            "verify-certificate",
            Type.BOOLEAN,
            "Verify the InfluxDB server's TLS certificate (default: 1)")
        .optional(
            "otel-protocol", Type.oneOf("http", "https"), "OpenTelemetry protocol (default: https)")
        .optional(
            "otel-path",
            Type.matching("[A-Za-z0-9/._~-]{1,256}"),
            "OpenTelemetry endpoint path (default: /v1/metrics)")
        .optional(
            "otel-compression",
            Type.oneOf("none", "gzip"),
            "OpenTelemetry request compression (default: gzip)")
        .optional(
            "otel-timeout",
            Type.integer(1, 10),
            "OpenTelemetry request timeout in seconds (default: 5)")
        .optional(
            "otel-verify-ssl",
            Type.BOOLEAN,
            "Verify the OpenTelemetry server's TLS certificate (default: 1)")
        .optional(
            "otel-max-body-size",
            Type.integer(1024, 999_999_999),
            "Maximum OpenTelemetry request size in bytes (default: 10000000)")
        .optional(
            "otel-headers",
            Type.text(4096),
            "Additional HTTP headers: a JSON object, encoded in Base64")
        .optional(
            "otel-resource-attributes",
            Type.text(4096),
            "Additional resource attributes: a JSON object, encoded in Base64");
  }

  /**
   * @param port a number, unless the file has something else
   */
  record MetricServerRow(
      String id,
      String type,
      boolean disable,
      Optional<String> server,
      Optional<OptionValue> port,
      @JsonAnyGetter Map<String, OptionValue> options) {}

  private static MetricServerRow row(Call call, Section server) {
    Map<String, OptionValue> options =
        OptionValue.ofAll(OptionView.METRIC_SERVER.shown(call, server.properties()));
    Optional<String> address = Optional.ofNullable(options.get("server")).map(String::valueOf);
    Optional<OptionValue> port =
        Optional.ofNullable(options.get("port"))
            .map(String::valueOf)
            .map(text -> OptionValue.of(text.matches("[0-9]{1,5}") ? Integer.valueOf(text) : text));
    options.keySet().removeAll(Set.of("id", "type", "disable", "server", "port"));
    return new MetricServerRow(
        server.id(), server.type(), !MetricServers.isEnabled(server), address, port, options);
  }

  private @Nullable Object create(Call call) {
    servers.create(call.path("id"), call.string("type"), settings(call));
    return null;
  }

  private @Nullable Object change(Call call) throws IOException {
    servers.update(call.path("id"), settings(call), call.optional("digest"));
    return null;
  }

  private @Nullable Object delete(Call call) throws IOException {
    servers.delete(call.path("id"));
    return null;
  }

  private static MetricServers.Settings settings(Call call) {
    Map<String, String> options = new LinkedHashMap<>(call.all());
    options.keySet().removeAll(Set.of("type", "id", "token", "delete", "digest"));
    return new MetricServers.Settings(
        options,
        call.list("delete"),
        call.optional("token").map(Secret::of),
        OptionView.METRIC_SERVER::toStore);
  }
}
