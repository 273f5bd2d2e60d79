package org.quorate.api.options;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.util.HexFormat;
import java.util.List;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Target;
import org.quorate.api.Verb;
import org.quorate.model.Quoted;
import org.quorate.model.config.PropertyString;
import org.quorate.model.tree.Tree;

/** Wakes nodes that are off by the packet that their network card listens for. */
public final class WakeMethods implements MethodSet {
  /** "Discard", the usual one: the card looks at no port. */
  public static final int PORT = 9;

  private static final int REPEATS = 16;

  private final Tree tree;
  private final int port;

  /**
   * @param port where the packet goes
   */
  public WakeMethods(Tree tree, int port) {
    this.tree = tree;
    this.port = port;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            "/nodes/{node}/wakeonlan",
            "Wake a node that is off, as its option 'wakeonlan' says.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.PowerMgmt"),
            Target.ANY_NODE, // the node itself hears nothing
            this::wake));
  }

  private Object wake(Call call) throws IOException {
    String text =
        new OptionFile(tree.read(OptionMethods.path(call)).orElse(""))
            .values()
            .getOrDefault("wakeonlan", "");
    PropertyString how = PropertyString.parse(text, "mac");
    String mac = how.get("mac").orElse("");
    if (!mac.matches("([0-9A-Fa-f]{2}:){5}[0-9A-Fa-f]{2}")) {
      throw ApiException.failed(
          "No wake on LAN MAC address defined for '"
              + call.node()
              + "': pvesh set /nodes/"
              + call.node()
              + "/config --wakeonlan MAC");
    }
    byte[] card = HexFormat.ofDelimiter(":").parseHex(mac);
    byte[] packet = new byte[card.length * (REPEATS + 1)];
    java.util.Arrays.fill(packet, 0, card.length, (byte) 0xff);
    for (int i = 1; i <= REPEATS; i++) {
      System.arraycopy(card, 0, packet, i * card.length, card.length);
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
      throw ApiException.failed("broadcast-address '" + Quoted.of(address) + "' is no address");
    }
  }

  private static InetSocketAddress from(PropertyString how) throws IOException {
    String name = how.get("bind-interface").orElse("");
    if (name.isEmpty()) {
      return new InetSocketAddress(0);
    }
    NetworkInterface card = NetworkInterface.getByName(name);
    if (card == null) {
      throw ApiException.failed("this node has no interface '" + Quoted.of(name) + "'");
    }
    return card.inetAddresses()
        .filter(Inet4Address.class::isInstance)
        .findFirst()
        .map(address -> new InetSocketAddress(address, 0))
        .orElseThrow(() -> ApiException.failed("interface '" + name + "' has no IPv4 address"));
  }
}
