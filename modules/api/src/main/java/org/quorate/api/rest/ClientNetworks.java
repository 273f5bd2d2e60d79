package org.quorate.api.rest;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Decides which addresses count as one client. An IPv6 client can choose any address of its /64. In
 * the node's own networks each address counts alone, because the other nodes are there.
 */
final class ClientNetworks {
  private static final int PREFIX_BYTES = 64 / Byte.SIZE;

  /** Listing the interfaces of a node with many guests is too slow for every connection. */
  private static final Duration KEPT = Duration.ofMinutes(1);

  private final Supplier<List<InetAddress>> ownAddresses;

  /** The node's /64 networks; read again when {@link #expiresNanos} has passed. */
  private Set<String> own = Set.of();

  private long expiresNanos = System.nanoTime();

  ClientNetworks() {
    this(ClientNetworks::interfaceAddresses);
  }

  ClientNetworks(Supplier<List<InetAddress>> ownAddresses) {
    this.ownAddresses = ownAddresses;
  }

  /** Equal for the addresses of one client: the address or its network, as text. */
  String client(InetAddress address) {
    if (!(address instanceof Inet6Address) || address.isLoopbackAddress()) {
      return address.getHostAddress();
    }
    String network = network(address);
    return isOwn(network) ? address.getHostAddress() : network;
  }

  private synchronized boolean isOwn(String network) {
    if (System.nanoTime() - expiresNanos >= 0) {
      own =
          ownAddresses.get().stream()
              .filter(Inet6Address.class::isInstance)
              .map(ClientNetworks::network)
              .collect(Collectors.toSet());
      expiresNanos = System.nanoTime() + KEPT.toNanos();
    }
    return own.contains(network);
  }

  private static String network(InetAddress address) {
    String digits = HexFormat.of().formatHex(address.getAddress(), 0, PREFIX_BYTES);
    return digits.replaceAll("(.{4})", "$1:") + ":/64";
  }

  private static List<InetAddress> interfaceAddresses() {
    try {
      return NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses).toList();
    } catch (SocketException unknown) {
      return List.of(); // Every network counts as one client until the next reading.
    }
  }
}
