package org.quorate.fencing.agent;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.quorate.model.io.TcpProbe;

/**
 * Sends a BMC the first packet of its agent's protocol. That needs no login and occupies no
 * session, so even a BMC that is slow to switch answers at once.
 */
record BmcProbe(String host, int port, boolean ipmi) {
  static final int IPMI_PORT = 623;

  /** The other agents of BMCs, with their default port. Many PDUs accept only one connection. */
  static final Map<String, Integer> TCP_PORTS =
      Map.of("fence_redfish", 443, "fence_ilo", 443, "fence_ilo2", 443);

  /** Get Channel Authentication Capabilities, outside a session (IPMI 2.0, section 22.13). */
  private static final byte[] IPMI_REQUEST =
      HexFormat.of().parseHex("0600ff07" + "00000000000000000009" + "2018c8" + "8100388e04b5");

  /** Empty if the switch is no BMC, or its agent's protocol or address is unknown. */
  static Optional<BmcProbe> of(FenceSwitch device) {
    if (!device.isIpmi() && !TCP_PORTS.containsKey(device.agent())) {
      return Optional.empty();
    }
    Map<String, String> options = SwitchTarget.canonical(device.options());
    String host = options.get(SwitchTarget.plugIsAddress(options) ? "plug" : "ip");
    String port =
        options.getOrDefault(
            "ipport", TCP_PORTS.getOrDefault(device.agent(), IPMI_PORT).toString());
    return host == null || !port.matches("[0-9]{1,5}") || Integer.parseInt(port) > 0xffff
        ? Optional.empty()
        : Optional.of(new BmcProbe(host, Integer.parseInt(port), device.isIpmi()));
  }

  /** Whether one of its addresses answers, each within the limit. A closed port does not. */
  boolean answers(Duration limit) {
    try {
      return Arrays.stream(InetAddress.getAllByName(host))
          .anyMatch(one -> answers(new InetSocketAddress(one, port), limit));
    } catch (UnknownHostException unknown) {
      return false; // the agent cannot reach it either
    }
  }

  private boolean answers(InetSocketAddress address, Duration limit) {
    if (!ipmi) {
      return TcpProbe.to(address, limit).accepted();
    }
    try (DatagramSocket socket = new DatagramSocket()) {
      socket.connect(address);
      socket.setSoTimeout((int) limit.toMillis());
      socket.send(new DatagramPacket(IPMI_REQUEST, IPMI_REQUEST.length));
      socket.receive(new DatagramPacket(new byte[1], 1));
      return true;
    } catch (IOException silentOrUnreachable) {
      return false;
    }
  }
}
