package org.quorate.api.host.network;

import java.net.InetAddress;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;

/** The parameters that describe a network interface. */
final class InterfaceParameters {

  /** The kernel allows 15 characters; an alias has a number after its interface's name. */
  static final Type NAME = Type.matching("[A-Za-z][A-Za-z0-9_.-]{0,14}(:[0-9]{1,4})?");

  private static final Type NAMES = Type.matching("([A-Za-z][A-Za-z0-9_.-]{0,14}([ ,;]+|$))*");

  private static final Type FOUR =
      address(Message.of("parameter.format.ipv4-address", "IPv4 address"), false);

  private static final Type SIX =
      address(Message.of("parameter.format.ipv6-address", "IPv6 address"), true);

  private InterfaceParameters() {}

  static Parameters.Builder declare(Parameters.Builder to) {
    return to.notHere(
            Message.of(
                "unsupported.open-vswitch",
                "only Linux bridges are supported: use bridge_ports, slaves and vlan-id"),
            "ovs_bonds",
            "ovs_bridge",
            "ovs_options",
            "ovs_ports",
            "ovs_tag")
        .required(
            "type",
            Type.oneOf("bridge", "bond", "eth", "alias", "vlan", "unknown"),
            "Interface type")
        .optional(
            "cidr",
            network(Message.of("parameter.format.ipv4-network", "IPv4 network"), false),
            "IPv4 address in CIDR notation, such as 192.0.2.10/24")
        .optional("address", FOUR, "IPv4 address; requires netmask")
        .optional("netmask", Type.matching("[0-9]{1,2}|([0-9]{1,3}\\.){3}[0-9]{1,3}"), "As 24")
        .optional("gateway", FOUR, "Default gateway")
        .optional(
            "cidr6",
            network(Message.of("parameter.format.ipv6-network", "IPv6 network"), true),
            "IPv6 address in CIDR notation, such as 2001:db8::10/64")
        .optional("address6", SIX, "IPv6 address; requires netmask6")
        .optional("netmask6", Type.integer(0, 128), "As 64")
        .optional("gateway6", SIX, "Default gateway")
        .optional("autostart", Type.BOOLEAN, "Bring the interface up at boot")
        .optional("mtu", Type.integer(1280, 65_520), "Maximum transmission unit (MTU)")
        .optional("bridge_ports", NAMES, "Bridge ports")
        .optional("bridge_vlan_aware", Type.BOOLEAN, "Make the bridge VLAN aware")
        .optional(
            "bridge_vids", Type.matching("[0-9 ,;-]{0,256}"), "VLAN IDs allowed on the bridge")
        .optional("slaves", NAMES, "Member interfaces of the bond")
        .optional(
            "bond_mode",
            Type.oneOf(
                "balance-rr",
                "active-backup",
                "balance-xor",
                "broadcast",
                "802.3ad",
                "balance-tlb",
                "balance-alb"),
            "Bonding mode")
        .optional("bond-primary", NAME, "Primary interface of an active-backup bond")
        .optional(
            "bond_xmit_hash_policy",
            Type.oneOf("layer2", "layer2+3", "layer3+4"),
            "Transmit hash policy of the bond")
        .optional("vlan-id", Type.integer(1, 4094), "VLAN ID")
        .optional("vlan-raw-device", NAME, "Parent interface of the VLAN")
        .optional("comments", Type.text(4096), "Comment")
        .optional("comments6", Type.text(4096), "Comment for the IPv6 configuration");
  }

  private static Type address(Message what, boolean six) {
    return new Type.Name(what, text -> checked(text, six));
  }

  private static Type network(Message what, boolean six) {
    return new Type.Name(
        what,
        text -> {
          String[] parts = text.split("/", -1);
          if (parts.length != 2
              || !parts[1].matches("[0-9]{1,3}")
              || Integer.parseInt(parts[1]) > (six ? 128 : 32)) {
            throw new InvalidInput(Message.of("host.network.invalid-cidr", "invalid CIDR"));
          }
          return checked(parts[0], six);
        });
  }

  private static Object checked(String text, boolean six) {
    try {
      if (text.indexOf('%') < 0 && text.contains(":") == six) {
        return InetAddress.ofLiteral(text);
      }
    } catch (IllegalArgumentException malformed) {
      // Refused below.
    }
    throw new InvalidInput(Message.of("host.network.invalid-address", "invalid address"));
  }
}
