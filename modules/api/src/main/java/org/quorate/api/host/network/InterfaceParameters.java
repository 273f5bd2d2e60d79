package org.quorate.api.host.network;

import java.net.InetAddress;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.model.InvalidInput;

/** The parameters that describe a network interface. */
final class InterfaceParameters {

  /** The kernel allows 15 characters; an alias has a number after its interface's name. */
  static final Type NAME = Type.matching("[A-Za-z][A-Za-z0-9_.-]{0,14}(:[0-9]{1,4})?");

  private static final Type NAMES = Type.matching("([A-Za-z][A-Za-z0-9_.-]{0,14}([ ,;]+|$))*");

  private static final Type FOUR = address("IPv4 address", false);

  private static final Type SIX = address("IPv6 address", true);

  private InterfaceParameters() {}

  static Parameters.Builder declare(Parameters.Builder to) {
    return to.notHere(
            "guests are connected to bridges of the kernel: use bridge_ports, slaves and vlan-id",
            "ovs_bonds",
            "ovs_bridge",
            "ovs_options",
            "ovs_ports",
            "ovs_tag")
        .required(
            "type", Type.oneOf("bridge", "bond", "eth", "alias", "vlan", "unknown"), "What it is")
        .optional("cidr", network("IPv4 network", false), "Its address, as 192.0.2.10/24")
        .optional("address", FOUR, "Its address, with netmask")
        .optional("netmask", Type.matching("[0-9]{1,2}|([0-9]{1,3}\\.){3}[0-9]{1,3}"), "As 24")
        .optional("gateway", FOUR, "Where all else goes")
        .optional("cidr6", network("IPv6 network", true), "Its address, as 2001:db8::10/64")
        .optional("address6", SIX, "Its address, with netmask6")
        .optional("netmask6", Type.integer(0, 128), "As 64")
        .optional("gateway6", SIX, "Where all else goes")
        .optional("autostart", Type.BOOLEAN, "Whether it comes up with the host")
        .optional("mtu", Type.integer(1280, 65_520), "The longest packet")
        .optional("bridge_ports", NAMES, "For a bridge: the cards in it")
        .optional("bridge_vlan_aware", Type.BOOLEAN, "For a bridge: whether guests have VLANs")
        .optional("bridge_vids", Type.matching("[0-9 ,;-]{0,256}"), "For a bridge: which ones")
        .optional("slaves", NAMES, "For a bond: its cards")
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
            "For a bond: how the cards share the work")
        .optional("bond-primary", NAME, "For active-backup: the preferred card")
        .optional(
            "bond_xmit_hash_policy", Type.oneOf("layer2", "layer2+3", "layer3+4"), "For a bond")
        .optional("vlan-id", Type.integer(1, 4094), "For a VLAN")
        .optional("vlan-raw-device", NAME, "For a VLAN: its card")
        .optional("comments", Type.text(4096), "What it is for")
        .optional("comments6", Type.text(4096), "The same, at its IPv6 address");
  }

  private static Type address(String what, boolean six) {
    return new Type.Name(what, text -> checked(text, six));
  }

  private static Type network(String what, boolean six) {
    return new Type.Name(
        what,
        text -> {
          String[] parts = text.split("/", -1);
          if (parts.length != 2
              || !parts[1].matches("[0-9]{1,3}")
              || Integer.parseInt(parts[1]) > (six ? 128 : 32)) {
            throw new InvalidInput("no network");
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
    throw new InvalidInput("no address");
  }
}
