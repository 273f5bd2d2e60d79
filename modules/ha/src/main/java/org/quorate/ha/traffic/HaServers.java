package org.quorate.ha.traffic;

import java.net.URI;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.quorate.fencing.agent.DeviceServers;
import org.quorate.fencing.agent.FenceConfig;
import org.quorate.fencing.agent.FenceFile;
import org.quorate.ha.order.OrderFile;
import org.quorate.ha.order.OrderRule;
import org.quorate.ha.probe.HealthCheck;
import org.quorate.ha.probe.ProbesFile;
import org.quorate.ha.readiness.Probe;
import org.quorate.model.io.ServerPorts;

/**
 * The servers that the text of one of HA's files names.
 *
 * @param complete false if an invalid line may hide one
 */
public record HaServers(List<ServerPorts> servers, boolean complete) {
  public static HaServers ofFenceDevices(String text) {
    return new HaServers(
        new FenceFile(text)
            .entries().stream().flatMap(device -> DeviceServers.of(device).stream()).toList(),
        FenceConfig.parse(text).problems().isEmpty());
  }

  public static HaServers ofHealthProbes(String text) {
    ProbesFile file = ProbesFile.parse(text);
    return new HaServers(
        new TreeMap<>(file.checks())
            .values().stream()
                .filter(HealthCheck::enabled)
                .map(HealthCheck::probe)
                .flatMap(HaServers::of)
                .toList(),
        file.problems().isEmpty());
  }

  public static HaServers ofStartOrder(String text) {
    OrderFile file = OrderFile.parse(text);
    return new HaServers(
        file.rules().stream().map(OrderRule::ready).flatMap(HaServers::of).toList(),
        file.problems().isEmpty());
  }

  private static Stream<ServerPorts> of(Probe probe) {
    return switch (probe) {
      case Probe.Tcp(String host, int port) -> Stream.of(ServerPorts.tcp(host, port));
      case Probe.Http(URI url) ->
          Stream.of(
              ServerPorts.tcp(
                  url.getHost(),
                  ServerPorts.port(Integer.toString(url.getPort()))
                      .orElse(url.getScheme().equals("https") ? 443 : 80)));
      case Probe.Agent _, Probe.Delay _ -> Stream.empty();
    };
  }
}
