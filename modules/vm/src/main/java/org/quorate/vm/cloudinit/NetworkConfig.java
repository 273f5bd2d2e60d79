package org.quorate.vm.cloudinit;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.quorate.guest.DnsSettings;
import org.quorate.guest.config.MacAddress;
import org.quorate.vm.config.IpConfig;

/**
 * The guest's network configuration, in cloud-init's version 1 format and in Debian's ifupdown
 * format.
 */
final class NetworkConfig {
  private static final int V4_BITS = 32;

  /** One network interface. */
  record Nic(String name, MacAddress mac, IpConfig config) {}

  private NetworkConfig() {}

  static Map<String, Object> versionOne(List<Nic> cards, DnsSettings resolver) {
    List<Map<String, Object>> config = new ArrayList<>();
    for (Nic card : cards) {
      Map<String, Object> one = new LinkedHashMap<>();
      one.put("type", "physical");
      one.put("name", card.name());
      one.put("mac_address", card.mac().toString().toLowerCase(Locale.ROOT));
      one.put("subnets", subnets(card.config()));
      config.add(one);
    }
    if (!resolver.servers().isEmpty() || !resolver.domains().isEmpty()) {
      Map<String, Object> names = new LinkedHashMap<>();
      names.put("type", "nameserver");
      names.put("address", resolver.servers());
      names.put("search", resolver.domains());
      config.add(names);
    }
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("version", 1);
    all.put("config", config);
    return all;
  }

  private static List<Map<String, Object>> subnets(IpConfig config) {
    List<Map<String, Object>> subnets = new ArrayList<>();
    config
        .ip4()
        .ifPresent(ip ->
            subnets.add(
                ip.equals("dhcp")
                    ? Map.of("type", "dhcp4")
                    : fixed("static", ip, config.gateway4().orElse(""))));
    config
        .ip6()
        .ifPresent(ip ->
            subnets.add(
                switch (ip) {
                  case "dhcp" -> Map.of("type", "dhcp6");
                  case "auto" -> Map.of("type", "ipv6_slaac");
                  default -> fixed("static6", ip, config.gateway6().orElse(""));
                }));
    return subnets;
  }

  private static Map<String, Object> fixed(String type, String address, String gateway) {
    Map<String, Object> subnet = new LinkedHashMap<>();
    subnet.put("type", type);
    subnet.put("address", address);
    if (!gateway.isEmpty()) {
      subnet.put("gateway", gateway);
    }
    return subnet;
  }

  /** The text of {@code /etc/network/interfaces}, which configuration drives carry. */
  static String interfaces(List<Nic> cards, DnsSettings resolver) {
    StringBuilder text = new StringBuilder("auto lo\niface lo inet loopback\n");
    if (!resolver.servers().isEmpty()) {
      text.append("        dns-nameservers ").append(String.join(" ", resolver.servers()));
      text.append('\n');
    }
    if (!resolver.domains().isEmpty()) {
      text.append("        dns-search ").append(String.join(" ", resolver.domains())).append('\n');
    }
    for (Nic card : cards) {
      text.append("\nauto ").append(card.name()).append('\n');
      IpConfig config = card.config();
      config
          .ip4()
          .ifPresent(ip -> text.append(stanza(card, "inet", ip, config.gateway4().orElse(""))));
      config
          .ip6()
          .ifPresent(ip -> text.append(stanza(card, "inet6", ip, config.gateway6().orElse(""))));
    }
    return text.toString();
  }

  private static String stanza(Nic card, String family, String ip, String gateway) {
    String begin = "iface " + card.name() + " " + family + " ";
    if (!ip.contains("/")) {
      return begin + ip + "\n";
    }
    String[] parts = ip.split("/");
    boolean v4 = family.equals("inet");
    return begin
        + "static\n        address "
        + parts[0]
        + "\n        netmask "
        + (v4 ? mask(Integer.parseInt(parts[1])) : parts[1])
        + "\n"
        + (gateway.isEmpty() ? "" : "        gateway " + gateway + "\n");
  }

  private static String mask(int prefix) {
    long bits = prefix == 0 ? 0 : 0xFFFF_FFFFL << (V4_BITS - prefix) & 0xFFFF_FFFFL;
    return (bits >> 24) + "." + (bits >> 16 & 255) + "." + (bits >> 8 & 255) + "." + (bits & 255);
  }
}
