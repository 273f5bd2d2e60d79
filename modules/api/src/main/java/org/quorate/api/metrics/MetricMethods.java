package org.quorate.api.metrics;

import java.io.IOException;
import java.net.http.HttpClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.OptionView;
import org.quorate.metrics.push.Measurement;
import org.quorate.metrics.push.MetricServer;
import org.quorate.model.Quoted;
import org.quorate.model.Secret;
import org.quorate.model.config.Flag;
import org.quorate.model.config.Section;
import org.quorate.model.tls.HostClient;
import org.quorate.model.tree.FileLock;
import org.quorate.model.tree.SectionFile;
import org.quorate.model.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /cluster/metrics/server}: who is told the figures of every node, and the telling. */
public final class MetricMethods implements MethodSet {
  private static final Logger LOG = LoggerFactory.getLogger(MetricMethods.class);
  private static final String FILE = "status.cfg";
  private static final String ALL = "/cluster/metrics/server";
  private static final String ONE = ALL + "/{id}";
  private static final Permission MAY_LOOK = Permission.on("/", "Sys.Audit");
  private static final Permission MAY_CHANGE = Permission.on("/", "Sys.Modify");
  private static final Type WORD = Type.matching("[^\\p{Cntrl}]{0,256}");
  private static final Set<String> TYPES = Set.of(MetricServer.INFLUX, MetricServer.GRAPHITE);

  /** As often as Proxmox VE tells. */
  private static final Duration EVERY = Duration.ofSeconds(10);

  private final Tree tree;
  private final FileLock lock;
  private final SectionFile file;
  private final Supplier<List<Map<String, Object>>> rows;
  private final InstantSource clock;

  /** Servers that did not take the last figures; only the sending thread uses it. */
  private final Map<String, String> failing = new HashMap<>();

  /**
   * @param rows this node's part of {@code /cluster/resources}
   */
  public MetricMethods(
      Tree tree, FileLock lock, Supplier<List<Map<String, Object>>> rows, InstantSource clock) {
    this.tree = tree;
    this.lock = lock;
    this.file = new SectionFile(tree, lock, FILE);
    this.rows = rows;
    this.clock = clock;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "The servers that are told the nodes' figures.",
            Parameters.none(),
            MAY_LOOK,
            call ->
                file.read().sections().stream()
                    .filter(one -> TYPES.contains(one.type()))
                    .map(one -> row(call, one))
                    .toList()),
        new Method(
            Verb.GET,
            ONE,
            "A server that is told the nodes' figures.",
            Parameters.none(),
            MAY_LOOK,
            call -> row(call, server(call.path("id")))),
        new Method(
            Verb.POST,
            ONE,
            "Tell a server the nodes' figures from now on.",
            options(
                    Parameters.builder()
                        .required("type", Type.oneOf("influxdb", "graphite"), "What it is")
                        .required("server", Type.matching("[A-Za-z0-9.:_-]{1,255}"), "Its address")
                        .required("port", Type.integer(1, 65_535), "Where it listens"))
                .build(),
            MAY_CHANGE,
            this::create),
        new Method(
            Verb.PUT,
            ONE,
            "Change how a server is told the nodes' figures.",
            options(
                    Parameters.builder()
                        .optional("server", Type.matching("[A-Za-z0-9.:_-]{1,255}"), "Its address")
                        .optional("port", Type.integer(1, 65_535), "Where it listens")
                        .optional("delete", Type.LIST, "Options to go back to their defaults")
                        .optional("digest", Type.text(64), "Only change what the caller has seen"))
                .build(),
            MAY_CHANGE,
            this::change),
        new Method(
            Verb.DELETE,
            ONE,
            "Tell a server nothing any more.",
            Parameters.none(),
            MAY_CHANGE,
            this::delete));
  }

  private static Parameters.Builder options(Parameters.Builder to) {
    return to.optional("disable", Type.BOOLEAN, "1: it is told nothing")
        .optional("mtu", Type.integer(512, 65_536), "The longest packet by UDP (default: 1500)")
        .optional("timeout", Type.integer(0, 10), "Seconds that it has to answer (default: 1)")
        .optional("proto", Type.oneOf("udp", "tcp"), "For Graphite (default: udp)")
        .optional("path", Type.matching("[A-Za-z0-9._-]{1,128}"), "For Graphite: before all names")
        .optional("influxdbproto", Type.oneOf("udp", "http", "https"), "The way (default: udp)")
        .optional("organization", WORD, "For InfluxDB by HTTP (default: proxmox)")
        .optional("bucket", WORD, "For InfluxDB by HTTP, or its database (default: proxmox)")
        .optional("api-path-prefix", Type.matching("[A-Za-z0-9/._-]{1,128}"), "Before /api/v2")
        .optional("token", WORD, "For InfluxDB by HTTP: what lets one write")
        .optional(
            "max-body-size",
            Type.integer(1, Integer.MAX_VALUE),
            "For InfluxDB by HTTP: bytes to send at once (default: 25000000)")
        .optional(
            "verify-certificate",
            Type.BOOLEAN,
            "For InfluxDB by HTTPS: whether its certificate has to be trusted (default: 1)")
        .notHere(
            "there is no OpenTelemetry: use influxdb or graphite, which its collector takes too",
            "otel-compression",
            "otel-headers",
            "otel-max-body-size",
            "otel-path",
            "otel-protocol",
            "otel-resource-attributes",
            "otel-timeout",
            "otel-verify-ssl");
  }

  private static Map<String, Object> row(Call call, Section server) {
    Map<String, Object> row =
        new LinkedHashMap<>(OptionView.METRIC_SERVER.shown(call, server.properties()));
    row.put("id", server.id());
    row.put("type", server.type());
    row.put("disable", isTold(server) ? 0 : 1);
    server
        .get("port")
        .filter(p -> p.matches("[0-9]{1,5}"))
        .map(Integer::valueOf)
        .ifPresent(p -> row.put("port", p));
    return row;
  }

  /** One whose {@code disable} cannot be read is told nothing. */
  private static boolean isTold(Section server) {
    return !Flag.parse(server.get("disable").orElse("0")).orElse(true);
  }

  private Section server(String id) throws IOException {
    return file.read()
        .section(id)
        .filter(one -> TYPES.contains(one.type()))
        .orElseThrow(() -> ApiException.failed("no such metric server '" + Quoted.of(id) + "'"));
  }

  private @Nullable Object create(Call call) {
    Section server = changed(Section.of(call.string("type"), name(call)), call);
    file.edit(
        Optional.empty(),
        config -> {
          if (config.section(server.id()).isPresent()) {
            throw ApiException.failed("metric server '" + server.id() + "' already exists");
          }
          return config.with(server);
        });
    keepToken(server.id(), call.optional("token"));
    return null;
  }

  private @Nullable Object change(Call call) throws IOException {
    String id = server(call.path("id")).id();
    file.edit(
        call.optional("digest"),
        config -> config.with(changed(config.section(id).orElseThrow(), call)));
    keepToken(id, call.optional("token"));
    return null;
  }

  /** It names a file, too. */
  private static String name(Call call) {
    String id = call.path("id");
    if (!id.matches("[A-Za-z][A-Za-z0-9_-]{1,63}")) {
      throw ApiException.parameter("id", "use letters, digits, '-' and '_'");
    }
    return id;
  }

  private static Section changed(Section before, Call call) {
    Section out = before;
    for (Map.Entry<String, String> one : call.all().entrySet()) {
      if (!Set.of("type", "id", "token", "delete", "digest").contains(one.getKey())) {
        out =
            one.getValue().isBlank()
                ? out.without(one.getKey())
                : out.with(
                    one.getKey(),
                    OptionView.METRIC_SERVER.toStore(
                        one.getKey(), one.getValue(), before.get(one.getKey())));
      }
    }
    for (String key : call.list("delete")) {
      out = out.without(key);
    }
    for (String key : List.of("server", "port")) {
      if (out.get(key).isEmpty()) {
        throw ApiException.parameter(key, "a metric server needs this");
      }
    }
    return out;
  }

  private static String secret(String id) {
    return "priv/metricserver/" + id + ".pw";
  }

  private void keepToken(String id, Optional<String> token) {
    token.ifPresent(
        text ->
            lock.edit(
                FILE,
                () -> {
                  tree.directories("priv/metricserver");
                  tree.write(secret(id), text + "\n");
                }));
  }

  private @Nullable Object delete(Call call) throws IOException {
    String id = server(call.path("id")).id();
    file.edit(Optional.empty(), config -> config.without(id));
    if (tree.read(secret(id)).isPresent()) {
      keepToken(id, Optional.of(""));
    }
    return null;
  }

  /** Tells all servers until interrupted. */
  public Thread start() {
    return Thread.ofVirtual()
        .name("metrics")
        .start(
            () -> {
              HostClient http = new HostClient(EVERY);
              try {
                while (true) {
                  Thread.sleep(EVERY);
                  tellAll(http);
                }
              } catch (InterruptedException ending) {
                Thread.currentThread().interrupt();
              }
            });
  }

  /** One server that is away costs the others nothing but its time-out. */
  void tellAll(Supplier<HttpClient> http) throws InterruptedException {
    List<Section> servers;
    List<Measurement> figures;
    try {
      servers =
          file.read().sections().stream()
              .filter(one -> TYPES.contains(one.type()) && isTold(one))
              .toList();
      figures = servers.isEmpty() ? List.of() : Measurement.of(rows.get());
    } catch (IOException | RuntimeException notNow) {
      LOG.debug("no figures are told: {}", notNow.getMessage());
      return;
    }
    for (Section server : servers) {
      String problem = "";
      try {
        Secret token = Secret.of(tree.read(secret(server.id())).orElse("").strip());
        new MetricServer(server, token).tell(figures, clock.instant().getEpochSecond(), http);
      } catch (IOException | RuntimeException failed) {
        problem = String.valueOf(failed.getMessage());
      }
      if (!problem.equals(failing.getOrDefault(server.id(), ""))) {
        LOG.warn(
            "metric server '{}' {}",
            server.id(),
            problem.isEmpty() ? "takes figures again" : "does not take figures: " + problem);
      }
      failing.put(server.id(), problem);
    }
  }
}
