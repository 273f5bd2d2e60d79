package org.quorate.linux.kernel;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.quorate.model.io.ReadLimit;

/** Finds the interfaces on which this host has an address, other than a link-local one of IPv6. */
public final class AddressedInterfaces {
  private static final Path IPV6_ADDRESSES = Path.of("/proc/net/if_inet6");

  private AddressedInterfaces() {}

  public static Set<String> names() throws IOException {
    Set<String> names = new HashSet<>();
    try {
      NetworkInterface.networkInterfaces()
          .filter(link -> link.inetAddresses().anyMatch(Inet4Address.class::isInstance))
          .forEach(link -> names.add(link.getName()));
    } catch (SocketException noAddresses) {
      names.clear(); // how the JDK reports a host without any address
    }
    // Not from the JDK, which shows no IPv6 address if there was none when it started.
    if (Files.exists(IPV6_ADDRESSES)) {
      ReadLimit.DEFAULT.readLines(IPV6_ADDRESSES).stream()
          .filter(line -> !line.startsWith("fe80"))
          .forEach(line -> names.add(line.substring(line.lastIndexOf(' ') + 1)));
    }
    return names;
  }
}
