package org.quorate.ha.files;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.quorate.ha.status.StartReport;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.json.CodedText;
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

  /** A status value holds 32 KiB; most of it is for the names of the services. */
  private static final int REASONS_MAX_BYTES = 8_192;

  /** The room for the names; those that do not fit are left out. */
  private static final int NAMES_MAX_BYTES = 22_000;

  /** The quotation marks and the comma around a name. */
  private static final int NAME_OVERHEAD_BYTES = 3;

  private static final Message SEE_LOG =
      Message.of("ha-start.see-log", "see 'journalctl -u quorate-ha' on that node");

  /** The coded forms of the obstacles, each of which contains its text. */
  private static final String CODED = "obstacles" + CodedText.SUFFIX;

  /** A larger value is published without {@link #CODED}. */
  private static final int CODED_MAX_BYTES = 30_000;

  /** Several rounds read each report many times. */
  private static final ParseCache<String, Optional<StartReport>> PARSED = new ParseCache<>(4);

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
    return PARSED.of(new String(value, StandardCharsets.UTF_8), StartReportJson::parseText);
  }

  private static Optional<StartReport> parseText(String value) {
    try {
      JsonNode json = Json.parse(value, KEY);
      Map<ServiceId, Message> obstacles = new TreeMap<>();
      Map<String, JsonNode> codes = new HashMap<>();
      json.path(CODED).forEach(coded -> codes.put(coded.path("text").asString(""), coded));
      for (Map.Entry<String, JsonNode> one : json.path("obstacles").properties()) {
        Message why =
            CodedText.message(one.getKey(), codes.get(one.getKey()))
                .replacing(text -> text.replaceAll("\\p{Cntrl}", " "));
        services(one.getValue()).forEach(sid -> obstacles.put(sid, why));
      }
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

  /**
   * The part of a report that fits into a status value. A storage outage can block more guests than
   * that. Those that wait on this node come first, because only it reports them. An omitted
   * obstacle is still found by the check before a start; an omitted offer is made when others are
   * taken up.
   */
  private static StartReport fitted(StartReport report) {
    Set<ServiceId> names = new LinkedHashSet<>(new TreeSet<>(report.waiting()));
    names.addAll(new TreeSet<>(report.ready()));
    names.addAll(new TreeSet<>(report.obstacles().keySet()));
    Set<ServiceId> kept = new HashSet<>();
    int bytes = 0;
    for (ServiceId sid : names) {
      int mentions = report.waiting().contains(sid) ? 2 : 1;
      bytes += mentions * (sid.toString().length() + NAME_OVERHEAD_BYTES);
      if (bytes <= NAMES_MAX_BYTES) {
        kept.add(sid);
      }
    }
    Map<ServiceId, Message> obstacles = new HashMap<>(report.obstacles());
    obstacles.keySet().retainAll(kept);
    return new StartReport(
        obstacles,
        report.waiting().stream().filter(kept::contains).collect(Collectors.toSet()),
        report.ready().stream().filter(kept::contains).collect(Collectors.toSet()),
        report.withoutLock());
  }

  /** The text to publish. */
  public static String text(StartReport whole) {
    StartReport report = fitted(whole);
    ObjectNode json = Json.object();
    ObjectNode obstacles = json.putObject("obstacles");
    Set<Message> coded = new LinkedHashSet<>();
    int bytes = 0;
    for (Map.Entry<ServiceId, Message> one : new TreeMap<>(report.obstacles()).entrySet()) {
      Message why = one.getValue();
      if (!obstacles.has(why.text())) {
        bytes +=
            Json.object().put(why.text(), "").toString().getBytes(StandardCharsets.UTF_8).length;
        why = bytes <= REASONS_MAX_BYTES ? why : SEE_LOG;
        coded.add(why);
      }
      obstacles.withArrayProperty(why.text()).add(one.getKey().toString());
    }
    put(json, "waiting", report.waiting());
    put(json, "ready", report.ready());
    json.put("without-lock", report.withoutLock() ? 1 : 0);
    String plain = json.toString();
    coded.removeIf(why -> why.code().equals(Message.VERBATIM));
    if (coded.isEmpty()) {
      return plain;
    }
    String withCodes = json.putPOJO(CODED, CodedText.write(List.copyOf(coded))).toString();
    return withCodes.getBytes(StandardCharsets.UTF_8).length <= CODED_MAX_BYTES ? withCodes : plain;
  }

  private static void put(ObjectNode json, String field, Set<ServiceId> services) {
    var names = json.putArray(field);
    new TreeSet<>(services).forEach(sid -> names.add(sid.toString()));
  }
}
