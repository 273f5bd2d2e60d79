package org.quorate.guest.config;

import java.util.Locale;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * The MAC address of a NIC, in upper case with colons.
 *
 * @throws InvalidInput for any other value, including a multicast address
 */
public record MacAddress(String value) {
  /** Proxmox VE's registered prefix, used unless datacenter.cfg has another. */
  public static final String PREFIX = "BC:24:11";

  public MacAddress {
    value = value.toUpperCase(Locale.ROOT);
    if (!value.matches("[0-9A-F]{2}(:[0-9A-F]{2}){5}")
        || (Integer.parseInt(value.substring(0, 2), 16) & 1) == 1) {
      throw new InvalidInput(
          Message.of(
              "option.net.mac",
              "'{value}' is not a valid unicast MAC address: use the format BC:24:11:12:34:56",
              Quoted.of(value)));
    }
  }

  /** The address in Proxmox VE's range made of 24 random bits. */
  public static MacAddress of(String prefix, int random) {
    return new MacAddress(
        String.format(
            "%s:%02X:%02X:%02X", prefix, random >> 16 & 0xff, random >> 8 & 0xff, random & 0xff));
  }

  /**
   * The address of the host's tap interface: the first byte is FE, so that the bridge never adopts
   * it (a Linux bridge uses the lowest address of its ports).
   */
  public MacAddress hostEnd() {
    return new MacAddress("FE" + value.substring(2));
  }

  @Override
  public String toString() {
    return value;
  }
}
