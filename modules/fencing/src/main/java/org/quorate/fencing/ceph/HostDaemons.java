package org.quorate.fencing.ceph;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.model.NodeName;
import tools.jackson.databind.JsonNode;

/**
 * The Ceph daemons of one host, by their IDs.
 *
 * @param markableOsds those that are up, and for which no administrator has set {@code nodown}
 * @param endpoints one for each address that its monitors and running OSDs listen on
 * @param fileSystems whether any host runs a metadata server
 */
record HostDaemons(
    List<String> osds,
    List<String> markableOsds,
    List<String> monitors,
    List<String> metadataServers,
    List<String> managers,
    List<Endpoint> endpoints,
    boolean fileSystems) {

  HostDaemons {
    osds = List.copyOf(osds);
    markableOsds = List.copyOf(markableOsds);
    monitors = List.copyOf(monitors);
    metadataServers = List.copyOf(metadataServers);
    managers = List.copyOf(managers);
    endpoints = List.copyOf(endpoints);
  }

  /**
   * @param hosts the output of {@code ceph node ls}
   * @param osdMap the output of {@code ceph osd dump}
   */
  static HostDaemons of(NodeName node, JsonNode hosts, JsonNode osdMap, MonitorQuorum quorum) {
    List<String> osds = ids(hosts.path("osd"), node);
    List<String> monitors = ids(hosts.path("mon"), node);
    List<String> markable = new ArrayList<>();
    List<Endpoint> all = new ArrayList<>();
    quorum.monitors().stream()
        .filter(monitor -> monitors.contains(monitor.name()))
        .forEach(monitor -> all.addAll(monitor.endpoints()));
    for (JsonNode osd : osdMap.path("osds")) {
      // The address of an OSD that has long been down may belong to another host by now.
      if (osds.contains(osd.path("osd").asString("")) && osd.path("up").asInt(0) == 1) {
        all.addAll(Endpoint.of(osd));
        if (!isKeptUp(osd, osdMap)) {
          markable.add(osd.path("osd").asString(""));
        }
      }
    }
    Map<String, Endpoint> byHost = new LinkedHashMap<>();
    all.forEach(endpoint -> byHost.putIfAbsent(endpoint.host(), endpoint));
    return new HostDaemons(
        osds,
        markable,
        monitors,
        ids(hosts.path("mds"), node),
        ids(hosts.path("mgr"), node),
        List.copyOf(byHost.values()),
        !hosts.path("mds").isEmpty());
  }

  /**
   * The map does not say which OSDs a CRUSH node or device class has, so their flags count for all.
   */
  private static boolean isKeptUp(JsonNode osd, JsonNode osdMap) {
    return Stream.of(
            Stream.of(osd.path("state"), osdMap.path("flags_set")),
            osdMap.path("crush_node_flags").valueStream(),
            osdMap.path("device_class_flags").valueStream())
        .flatMap(lists -> lists)
        .flatMap(JsonNode::valueStream)
        .anyMatch(flag -> flag.asString("").equals("nodown"));
  }

  /** A daemon reports its host's name with the domain if the kernel's host name has one. */
  private static List<String> ids(JsonNode byHost, NodeName node) {
    List<String> ids = new ArrayList<>();
    for (String host : byHost.propertyNames()) {
      if (host.equals(node.value()) || host.startsWith(node.value() + ".")) {
        byHost.path(host).forEach(id -> ids.add(id.asString("")));
      }
    }
    return ids;
  }
}
