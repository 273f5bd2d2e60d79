package org.quorate.firewall.rules;

/** Both ends are included. */
public record PortRange(int first, int last) {
  public PortRange {
    if (first < 0 || last < first || last > 65535) {
      throw new IllegalArgumentException("not a port range: " + first + ":" + last);
    }
  }

  public static PortRange of(int port) {
    return new PortRange(port, port);
  }
}
