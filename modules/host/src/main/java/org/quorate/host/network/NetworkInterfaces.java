package org.quorate.host.network;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Parses {@code /etc/network/interfaces} (interfaces(5)) into the API's representation. */
public final class NetworkInterfaces {
  private static final Map<String, String> NAMES =
      Map.of(
          "bridge-ports", "bridge_ports",
          "bridge-vlan-aware", "bridge_vlan_aware",
          "bridge-vids", "bridge_vids",
          "bond-slaves", "slaves",
          "bond-mode", "bond_mode",
          "bond-xmit-hash-policy", "bond_xmit_hash_policy",
          "vlan_raw_device", "vlan-raw-device");
  private static final List<String> KEPT =
      List.of(
          "address",
          "netmask",
          "gateway",
          "mtu",
          "bridge_ports",
          "bridge_vlan_aware",
          "bridge_vids",
          "bridge_stp",
          "bridge_fd",
          "slaves",
          "bond_mode",
          "bond_xmit_hash_policy",
          "bond-primary",
          "vlan-id",
          "vlan-raw-device");

  private NetworkInterfaces() {}

  /** The interfaces by name; unrelated lines are skipped. */
  static Map<String, Map<String, Object>> read(String text) {
    Map<String, Map<String, Object>> all = new TreeMap<>();
    List<String> automatic = new ArrayList<>();
    Map<String, Object> at = new LinkedHashMap<>();
    boolean six = false;
    StringBuilder comments = new StringBuilder();
    for (String line : InterfacesText.parse(text).joined().toList()) {
      String[] words = line.split("\\s+", 2);
      String rest = words.length > 1 ? words[1].strip() : "";
      if (line.startsWith("#")) {
        comments.append(line.substring(1)).append('\n');
        at.put(six ? "comments6" : "comments", comments.toString());
        continue;
      }
      switch (words[0]) {
        case "" -> {}
        case "auto", "allow-auto", "allow-hotplug" -> automatic.addAll(List.of(rest.split("\\s+")));
        case "source", "source-directory", "mapping", "rename", "template" ->
            at = new LinkedHashMap<>();
        case "iface" -> {
          String[] head = rest.split("\\s+");
          comments.setLength(0);
          six = head.length > 1 && head[1].equals("inet6");
          at = all.computeIfAbsent(head[0], name -> new LinkedHashMap<>());
          at.put(six ? "method6" : "method", head.length > 2 ? head[2] : "manual");
        }
        default -> option(at, words[0], rest, six);
      }
    }
    automatic.forEach(name -> all.computeIfPresent(name, (n, one) -> with(one, "autostart", 1)));
    return all;
  }

  private static Map<String, Object> with(Map<String, Object> one, String key, Object value) {
    one.put(key, value);
    return one;
  }

  private static void option(Map<String, Object> at, String word, String value, boolean six) {
    String name = NAMES.getOrDefault(word, word);
    if (!KEPT.contains(name) || at.isEmpty()) {
      return;
    }
    if (name.equals("bridge_ports") || name.equals("slaves")) {
      at.put(name, value.equals("none") ? "" : value);
    } else if (name.equals("bridge_vlan_aware")) {
      at.put(name, value.equals("yes") ? 1 : 0);
    } else if (!name.equals("address") && !name.equals("netmask")) {
      at.put(six && name.equals("gateway") ? "gateway6" : name, value);
    } else {
      address(at, name, value, six ? "6" : "", six);
    }
  }

  /** The address may carry its mask, or the mask has a line of its own. */
  private static void address(
      Map<String, Object> at, String name, String value, String end, boolean six) {
    String[] parts = value.split("/", 2);
    if (name.equals("netmask")) {
      at.put("netmask" + end, prefix(value, six));
    } else {
      at.put("address" + end, parts[0]);
      if (parts.length > 1) {
        at.put("netmask" + end, parts[1]);
      }
    }
    if (at.containsKey("address" + end) && at.containsKey("netmask" + end)) {
      at.put("cidr" + end, at.get("address" + end) + "/" + at.get("netmask" + end));
    }
  }

  /** {@code 255.255.255.0} is 24. */
  static String prefix(String mask, boolean six) {
    if (six || !mask.matches("([0-9]{1,3}\\.){3}[0-9]{1,3}")) {
      return mask;
    }
    int bits = 0;
    for (String part : mask.split("\\.")) {
      bits += Integer.bitCount(Integer.parseInt(part));
    }
    return Integer.toString(bits);
  }
}
