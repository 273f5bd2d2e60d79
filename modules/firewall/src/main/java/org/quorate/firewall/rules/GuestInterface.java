package org.quorate.firewall.rules;

import java.util.List;
import java.util.Locale;
import java.util.Objects;

/**
 * A guest's network device with {@code firewall=1}.
 *
 * @param index the N of {@code netN}
 * @param port the host's end, such as {@code tap100i0}
 * @param mac with colons, in either case
 * @param addresses a container's static addresses
 * @param segment its bridge and VLAN, as {@code vmbr0} or {@code vmbr0.20}; empty for a port that
 *     0.4.0 has admitted, whose connections are in the default zone
 */
public record GuestInterface(
    int index, String port, String mac, List<Address> addresses, String segment) {
  public GuestInterface {
    if (!port.matches("[a-z0-9]{1,15}") || !mac.matches("\\p{XDigit}{2}(:\\p{XDigit}{2}){5}")) {
      throw new IllegalArgumentException("not a guest's interface: " + port + " " + mac);
    }
    mac = mac.toLowerCase(Locale.ROOT);
    addresses = List.copyOf(addresses);
    segment = normalized(Objects.requireNonNullElse(segment, ""));
  }

  /** In no known segment. */
  public GuestInterface(int index, String port, String mac, List<Address> addresses) {
    this(index, port, mac, addresses, "");
  }

  /** The bridge {@code vmbr0v20} is that of the VLAN {@code vmbr0.20}. */
  public static String normalized(String segment) {
    return segment.replaceFirst("(?<=.)v([0-9]{1,4})$", ".$1");
  }
}
