package org.quorate.health.traffic;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.quorate.cluster.link.HostNetwork;
import org.quorate.firewall.rules.Address;

/**
 * What {@link ClusterTraffic} asks of the machine.
 *
 * @param root of its file system
 * @param resolver may block; empty if the name does not resolve
 * @param background runs the writes to the root disk, which may stall
 */
public record TrafficHost(
    Path root,
    HostNetwork network,
    Function<String, List<String>> resolver,
    InstantSource clock,
    LongSupplier nanoTime,
    Executor background) {
  public static TrafficHost local(InstantSource clock) {
    return new TrafficHost(
        Path.of("/"),
        HostNetwork.OF_THIS_HOST,
        TrafficHost::resolve,
        clock,
        System::nanoTime,
        work -> Thread.ofPlatform().daemon().name("firewall-traffic").start(work));
  }

  private static List<String> resolve(String name) {
    try {
      return Stream.of(InetAddress.getAllByName(name))
          .map(address -> Address.of(address.getAddress()).toString())
          .toList();
    } catch (UnknownHostException unknown) {
      return List.of();
    }
  }
}
