package org.quorate.host.network;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.Arrays;
import java.util.HexFormat;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.PropertyString;

/** Sends the magic packet that wakes a node, as the node's option {@code wakeonlan} says. */
public final class WakeOnLan {

  /** The conventional "discard" port; the NIC ignores the port. */
  public static final int PORT = 9;

  private static final int REPEATS = 16;

  private final int port;

  /**
   * @param port where the packet goes
   */
  public WakeOnLan(int port) {
    this.port = port;
  }

  /** Sends the packet and returns the MAC address. */
  public String wake(NodeName node, String option) throws IOException {
    PropertyString how = PropertyString.parse(option, "mac");
    String mac = how.get("mac").orElse("");
    if (!mac.matches("([0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2}")) {
      throw new Refused(
          Message.of(
              "host.wake.no-mac",
              "No wake on LAN MAC address defined for '{node}': pvesh set /nodes/{node}/config --wakeonlan MAC",
              node));
    }
    byte[] address = HexFormat.ofDelimiter(":").parseHex(mac);
    byte[] packet = new byte[address.length * (REPEATS + 1)];
    Arrays.fill(packet, 0, address.length, (byte) 0xff);
    for (int i = 1; i <= REPEATS; i++) {
      System.arraycopy(address, 0, packet, i * address.length, address.length);
    }
    try (DatagramSocket socket = new DatagramSocket(from(how))) {
      socket.setBroadcast(true);
      socket.send(new DatagramPacket(packet, packet.length, to(how), port));
    }
    return mac;
  }

  private static InetAddress to(PropertyString how) {
    String address = how.get("broadcast-address").orElse("255.255.255.255");
    try {
      return InetAddress.ofLiteral(address);
    } catch (IllegalArgumentException malformed) {
      throw new Refused(
          Message.of(
              "host.wake.invalid-broadcast",
              "broadcast-address '{address}' is not a valid address",
              Quoted.of(address)));
    }
  }

  private static InetSocketAddress from(PropertyString how) throws IOException {
    String name = how.get("bind-interface").orElse("");
    if (name.isEmpty()) {
      return new InetSocketAddress(0);
    }
    NetworkInterface device = NetworkInterface.getByName(name);
    if (device == null) {
      throw new Refused(
          Message.of(
              "host.wake.no-interface", "this node has no interface '{iface}'", Quoted.of(name)));
    }
    return device
        .inetAddresses()
        .filter(Inet4Address.class::isInstance)
        .findFirst()
        .map(address -> new InetSocketAddress(address, 0))
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "host.wake.no-address", "interface '{iface}' has no IPv4 address", name)));
  }
}
