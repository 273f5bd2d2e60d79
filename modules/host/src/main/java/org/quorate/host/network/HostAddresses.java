package org.quorate.host.network;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The addresses under which this host can be reached, for its certificate. */
public final class HostAddresses {
  private HostAddresses() {}

  public static List<String> now() throws SocketException {
    return withInterfaces().keySet().stream()
        .map(InetAddress::getHostAddress)
        .map(text -> text.replaceFirst("%.*", ""))
        .distinct()
        .sorted()
        .toList();
  }

  /** Each address with the name of its interface. */
  public static Map<InetAddress, String> withInterfaces() throws SocketException {
    Map<InetAddress, String> all = new LinkedHashMap<>();
    for (NetworkInterface device : NetworkInterface.networkInterfaces().toList()) {
      device
          .inetAddresses()
          .filter(address -> !address.isLoopbackAddress() && !address.isLinkLocalAddress())
          .forEach(address -> all.put(address, device.getName()));
    }
    return all;
  }
}
