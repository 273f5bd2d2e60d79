package org.quorate.ha.fencing.query;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The status value in which a node publishes where it answers: a port, then its IP addresses. */
public final class NodeAddresses {
  public static final String KEY = "quorate-ha-addresses";

  /** Twice as many as Corosync has links. */
  private static final int ADDRESSES_MAX = 16;

  private NodeAddresses() {}

  /** The addresses of this host that another can reach, IPv4 first. */
  public static List<InetAddress> ofThisHost() throws IOException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
        .sorted(Comparator.comparingInt(address -> address.getAddress().length))
        .toList();
  }

  public static String text(int port, List<InetAddress> addresses) {
    return addresses.stream()
        .limit(ADDRESSES_MAX)
        .map(address -> " " + address.getHostAddress().replaceFirst("%.*", ""))
        .collect(Collectors.joining("", Integer.toString(port), ""));
  }

  /** Empty if the text is invalid. */
  public static List<InetSocketAddress> parse(String text) {
    String[] words = text.split(" ", -1);
    try {
      int port = Integer.parseInt(words[0]);
      return Stream.of(words)
          .skip(1)
          .limit(ADDRESSES_MAX)
          .map(word -> new InetSocketAddress(InetAddress.ofLiteral(word), port))
          .toList();
    } catch (IllegalArgumentException invalid) {
      return List.of();
    }
  }
}
