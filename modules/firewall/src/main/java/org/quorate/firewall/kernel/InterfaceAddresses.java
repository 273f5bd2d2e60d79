package org.quorate.firewall.kernel;

import java.io.IOException;
import java.net.NetworkInterface;
import java.util.Comparator;
import java.util.List;
import org.quorate.firewall.rules.Address;

/** The addresses of this host's interfaces. */
public final class InterfaceAddresses {
  private InterfaceAddresses() {}

  /** In a stable order. */
  public static List<Address> all() throws IOException {
    return NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .map(address -> Address.of(address.getAddress()))
        .sorted(Comparator.comparing(Address::value))
        .toList();
  }
}
