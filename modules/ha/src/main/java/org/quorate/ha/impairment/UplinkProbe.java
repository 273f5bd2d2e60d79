package org.quorate.ha.impairment;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An IP address that answers on a bridge while its uplink works, such as the guests' gateway. */
public record UplinkProbe(String bridge, String address) {
  private static final Pattern FORM =
      Pattern.compile("([A-Za-z][\\w.-]{0,14})@([0-9A-Fa-f:.]{2,45})");

  /** Reads {@code BRIDGE@ADDRESS}. */
  static Optional<UplinkProbe> parse(String text) {
    Matcher form = FORM.matcher(text);
    return form.matches() && isUnicast(form.group(2))
        ? Optional.of(new UplinkProbe(form.group(1), form.group(2)))
        : Optional.empty();
  }

  public boolean isIpv6() {
    return address.contains(":");
  }

  /** {@code BRIDGE@ADDRESS}. */
  public String text() {
    return bridge + "@" + address;
  }

  /** Programs disagree about IPv4 forms such as {@code 10.1} and {@code 010.0.0.1}. */
  private static boolean isUnicast(String text) {
    try {
      InetAddress parsed = InetAddress.ofLiteral(text);
      return (parsed instanceof Inet6Address || parsed.getHostAddress().equals(text))
          && !parsed.isAnyLocalAddress()
          && !parsed.isLoopbackAddress()
          && !parsed.isMulticastAddress()
          && !text.equals("255.255.255.255");
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }
}
