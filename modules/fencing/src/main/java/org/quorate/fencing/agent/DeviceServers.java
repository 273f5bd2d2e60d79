package org.quorate.fencing.agent;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.model.io.ServerPorts;

/** The addresses and ports at which fence agents reach their devices. */
public final class DeviceServers {
  /** They call their provider's API, whose addresses change. */
  private static final Set<String> CLOUD =
      Set.of(
          "fence_aliyun",
          "fence_aws",
          "fence_azure_arm",
          "fence_gce",
          "fence_ibm_powervs",
          "fence_ibm_vpc");

  private DeviceServers() {}

  /** Also of a device that is not connected yet. Empty for one without a network address. */
  public static List<ServerPorts> of(FenceEntry device) {
    Map<String, String> shared = SwitchTarget.canonical(device.options());
    List<ServerPorts> servers = new ArrayList<>(of(device.agent(), shared));
    for (FenceEntry.Connection connection : device.connections()) {
      Map<String, String> options = new HashMap<>(shared);
      options.putAll(SwitchTarget.canonical(connection.options()));
      servers.addAll(of(device.agent(), options));
    }
    return servers;
  }

  private static List<ServerPorts> of(String agent, Map<String, String> options) {
    if (CLOUD.contains(agent)) {
      return List.of(ServerPorts.tcp(ServerPorts.ANY_HOST, 443));
    }
    Optional<Integer> port = ServerPorts.port(options.getOrDefault("ipport", ""));
    return (SwitchTarget.plugIsAddress(options) ? Stream.of("ip", "plug") : Stream.of("ip"))
        .flatMap(key -> Stream.ofNullable(options.get(key)))
        .flatMap(host -> ports(agent, host, port).stream())
        .toList();
  }

  private static List<ServerPorts> ports(String agent, String host, Optional<Integer> port) {
    if (HelperPrograms.IPMI.contains(agent)) {
      return List.of(ServerPorts.udp(host, port.orElse(BmcProbe.IPMI_PORT)));
    }
    if (HelperPrograms.SNMP.contains(agent)) {
      return List.of(ServerPorts.udp(host, port.orElse(161)));
    }
    Integer usual = BmcProbe.TCP_PORTS.get(agent);
    if (usual != null) {
      return List.of(ServerPorts.parseTcp(host, port.orElse(usual)));
    }
    return port.map(number -> List.of(ServerPorts.tcp(host, number), ServerPorts.udp(host, number)))
        .orElseGet(() -> ServerPorts.all(host));
  }
}
