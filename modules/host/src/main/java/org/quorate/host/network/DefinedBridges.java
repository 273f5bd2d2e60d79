package org.quorate.host.network;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The bridges that a text in the format of {@code /etc/network/interfaces} defines.
 *
 * @param linux the Linux bridges
 * @param openVswitch the bridges of Open vSwitch
 * @param includes whether the text includes other files, which may define more
 */
public record DefinedBridges(Set<String> linux, Set<String> openVswitch, boolean includes) {
  /** Reads any text. */
  public static DefinedBridges in(String text) {
    Set<String> linux = new TreeSet<>();
    Set<String> openVswitch = new TreeSet<>();
    boolean includes = false;
    String stanza = "";
    for (String line : InterfacesText.parse(text).joined().toList()) {
      List<String> words = List.of(line.split("\\s+"));
      String value = words.size() > 1 ? words.get(1) : "";
      switch (words.getFirst().replace('_', '-')) {
        case "iface" -> stanza = value;
        case "source", "source-directory" -> includes = true;
        case "bridge-ports", "bridge-vlan-aware" -> linux.add(stanza);
        case "ovs-type" -> {
          if (value.equals("OVSBridge")) {
            openVswitch.add(stanza);
          }
        }
        default -> {}
      }
    }
    return new DefinedBridges(linux, openVswitch, includes);
  }
}
