package org.quorate.corosync.conf;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * Where a node is reached on a Corosync link: an IPv4 address, an IPv6 address or a host name.
 *
 * @throws InvalidInput when built from anything else
 */
public record LinkAddress(String value) {
  private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
  private static final Pattern IPV4 = Pattern.compile("(?:" + OCTET + "\\.){3}" + OCTET);
  private static final Pattern IPV6 = Pattern.compile("[0-9a-fA-F:.]{2,45}");
  private static final Pattern NUMERIC = Pattern.compile("[0-9.]+");
  private static final Pattern HOST =
      Pattern.compile(
          "(?=.{1,253}$)[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?"
              + "(?:\\.[A-Za-z0-9_](?:[A-Za-z0-9_-]{0,61}[A-Za-z0-9_])?)*");

  public LinkAddress {
    if (!isIp(value) && !isHostName(value)) {
      throw new InvalidInput(
          Message.of(
              "link.invalid-address",
              "'{value}' is not a link address: use an IP address or a host name",
              Quoted.of(value)));
    }
  }

  /** Whether it needs no name resolution. */
  public boolean isIp() {
    return isIp(value);
  }

  /** Whether the text is an IP address that another host can have. */
  public static boolean isUnicast(String text) {
    if (!isIp(text) || text.equals("255.255.255.255")) {
      return false;
    }
    InetAddress address = InetAddress.ofLiteral(text);
    return !address.isAnyLocalAddress()
        && !address.isLoopbackAddress()
        && !address.isMulticastAddress()
        && address instanceof Inet6Address == text.contains(":");
  }

  private static boolean isIp(String text) {
    return IPV4.matcher(text).matches() || isIpv6(text);
  }

  private static boolean isIpv6(String text) {
    if (!text.contains(":") || !IPV6.matcher(text).matches()) {
      return false;
    }
    try {
      return !Inet6Address.ofLiteral(text).isAnyLocalAddress();
    } catch (IllegalArgumentException notOne) {
      return false;
    }
  }

  static boolean isHostName(String text) {
    return !NUMERIC.matcher(text).matches() && HOST.matcher(text).matches();
  }

  @Override
  public String toString() {
    return value;
  }
}
