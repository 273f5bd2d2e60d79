package org.quorate.firewall.rules;

import java.util.List;
import java.util.Locale;

/**
 * A guest's network device with {@code firewall=1}.
 *
 * @param index the N of {@code netN}
 * @param port the host's end, such as {@code tap100i0}
 * @param mac with colons, in either case
 * @param addresses a container's static addresses
 */
public record GuestInterface(int index, String port, String mac, List<Address> addresses) {
  public GuestInterface {
    if (!port.matches("[a-z0-9]{1,15}") || !mac.matches("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}")) {
      throw new IllegalArgumentException("not a guest's interface: " + port + " " + mac);
    }
    mac = mac.toLowerCase(Locale.ROOT);
    addresses = List.copyOf(addresses);
  }
}
