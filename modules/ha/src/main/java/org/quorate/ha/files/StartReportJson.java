package org.quorate.ha.files;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.ha.status.StartReport;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A {@link StartReport} as a status value: {@code {"obstacles":{"storage 'nas' is
 * offline":["vm:100"]},"waiting":["vm:100"],"ready":[]}}.
 */
public final class StartReportJson {
  /** The status value's name. */
  public static final String KEY = "quorate-ha-starts";

  /** A status value holds 32 KiB; the rest is for the names of about 1000 services. */
  private static final int REASONS_MAX_BYTES = 8_192;

  private static final String SEE_LOG = "see 'journalctl -u quorate-ha' on that node";

  private StartReportJson() {}

  /** The nodes' published reports; a node with a missing or invalid value is omitted. */
  public static Map<NodeName, StartReport> shown(
      Collection<NodeName> nodes, NodeLoads.Published published) {
    Map<NodeName, StartReport> all = new TreeMap<>();
    for (NodeName node : nodes) {
      published
          .by(node, KEY)
          .flatMap(StartReportJson::parse)
          .ifPresent(report -> all.put(node, report));
    }
    return all;
  }

  /** Reads a node's value, which may be damaged or of another version. */
  public static Optional<StartReport> parse(byte[] value) {
    try {
      JsonNode json = Json.parse(new String(value, StandardCharsets.UTF_8), KEY);
      Map<ServiceId, String> obstacles = new TreeMap<>();
      json.path("obstacles")
          .properties()
          .forEach(
              one ->
                  services(one.getValue())
                      .forEach(
                          sid -> obstacles.put(sid, one.getKey().replaceAll("\\p{Cntrl}", " "))));
      return Optional.of(
          new StartReport(
              obstacles,
              services(json.path("waiting")),
              services(json.path("ready")),
              Json.truth(json, "without-lock")));
    } catch (InvalidInput | JacksonException damaged) {
      return Optional.empty();
    }
  }

  private static Set<ServiceId> services(JsonNode names) {
    Set<ServiceId> services = new TreeSet<>();
    names.forEach(name -> services.add(ServiceId.parse(name.asString(""))));
    return services;
  }

  /** The text to publish. */
  public static String text(StartReport report) {
    ObjectNode json = Json.object();
    ObjectNode obstacles = json.putObject("obstacles");
    int bytes = 0;
    for (Map.Entry<ServiceId, String> one : new TreeMap<>(report.obstacles()).entrySet()) {
      String why = one.getValue();
      if (!obstacles.has(why)) {
        bytes += why.getBytes(StandardCharsets.UTF_8).length;
        why = bytes <= REASONS_MAX_BYTES ? why : SEE_LOG;
      }
      obstacles.withArrayProperty(why).add(one.getKey().toString());
    }
    put(json, "waiting", report.waiting());
    put(json, "ready", report.ready());
    json.put("without-lock", report.withoutLock() ? 1 : 0);
    return json.toString();
  }

  private static void put(ObjectNode json, String field, Set<ServiceId> services) {
    var names = json.putArray(field);
    new TreeSet<>(services).forEach(sid -> names.add(sid.toString()));
  }
}
