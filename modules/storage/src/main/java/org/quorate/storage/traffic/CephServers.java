package org.quorate.storage.traffic;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.config.CephConfig;
import org.quorate.model.io.ServerPorts;

/** The ports of a Ceph cluster, from Ceph's "Network Configuration Reference". */
public final class CephServers {
  private static final int MONITOR_V2 = 3300;
  private static final int MONITOR_V1 = 6789;
  private static final int DAEMONS_FIRST = 6800;
  private static final int DAEMONS_LAST = 7568;

  /** Also within a vector such as {@code [v2:10.0.0.1:3300/0,v1:10.0.0.1:6789/0]}. */
  private static final Pattern MONITOR =
      Pattern.compile("(?:v[12]:|any:)?(\\[[0-9a-fA-F:.]+](?::[0-9]+)?|[\\w.:-]+)(?:/[0-9]+)?");

  private CephServers() {}

  /** The monitors and daemons on all hosts and networks that the file names, and on one more. */
  public static List<ServerPorts> ofCluster(CephConfig config, String further) {
    List<ServerPorts> servers = new ArrayList<>(monitors(config.global("mon_host").orElse("")));
    Set<String> hosts = new LinkedHashSet<>(List.of(further));
    servers.forEach(monitor -> hosts.add(monitor.host()));
    hosts.addAll(networks(config, "public_network"));
    hosts.addAll(networks(config, "cluster_network"));
    hosts.forEach(host ->
        servers.addAll(
            List.of(
                ServerPorts.tcp(host, MONITOR_V2),
                ServerPorts.tcp(host, MONITOR_V1),
                daemons(config, host))));
    return servers;
  }

  /** Only the monitors know the daemons' addresses, unless the client's file has their network. */
  static List<ServerPorts> ofExternal(String monitors, CephConfig client) {
    List<ServerPorts> servers = new ArrayList<>(monitors(monitors));
    List<String> networks = networks(client, "public_network");
    for (String host : networks.isEmpty() ? List.of(ServerPorts.ANY_HOST) : networks) {
      // A client also uses the monitors that it learns of from the configured ones.
      servers.addAll(
          List.of(
              ServerPorts.tcp(host, MONITOR_V2),
              ServerPorts.tcp(host, MONITOR_V1),
              daemons(client, host)));
    }
    return servers;
  }

  private static List<ServerPorts> monitors(String list) {
    return MONITOR
        .matcher(list)
        .results()
        .flatMap(match ->
            Stream.of(MONITOR_V2, MONITOR_V1)
                .map(port -> ServerPorts.parseTcp(match.group(1), port)))
        .toList();
  }

  private static ServerPorts daemons(CephConfig config, String host) {
    return new ServerPorts(
        host,
        ServerPorts.Transport.TCP,
        values(config, "ms_bind_port_min")
            .flatMap(text -> ServerPorts.port(text).stream())
            .reduce(DAEMONS_FIRST, Math::min),
        values(config, "ms_bind_port_max")
            .flatMap(text -> ServerPorts.port(text).stream())
            .reduce(DAEMONS_LAST, Math::max));
  }

  private static List<String> networks(CephConfig config, String key) {
    return values(config, key).flatMap(list -> Stream.of(list.split("[,\\s]+"))).toList();
  }

  private static Stream<String> values(CephConfig config, String key) {
    return config.sections().stream().flatMap(section -> config.get(section, key).stream());
  }
}
