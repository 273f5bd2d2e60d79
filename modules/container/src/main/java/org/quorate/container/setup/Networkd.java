package org.quorate.container.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.container.config.ContainerNet;
import org.quorate.guest.DnsSettings;

/** The files of systemd-networkd, see systemd.network(5). */
final class Networkd {
  private static final String UNIT = "systemd-networkd.service";

  private Networkd() {}

  static void write(ManagedFiles files, List<ContainerNet> nets, DnsSettings resolver)
      throws IOException {
    Map<String, List<String>> contents = new LinkedHashMap<>();
    nets.stream()
        .filter(net -> net.ip().isPresent() || net.ip6().isPresent())
        .forEach(net -> contents.put(net.name() + ".network", lines(net, resolver)));
    boolean first =
        !contents.isEmpty()
            && files.root().list("/etc/systemd/network").stream().noneMatch(contents::containsKey);
    NetworkSetup.replaceFiles(files, "/etc/systemd/network", ".*\\.network", contents, 0644);
    // Only with the first file, so that the container can disable the service again.
    if (first && files.root().isFile("/lib/systemd/system/" + UNIT)) {
      files.link(
          "/etc/systemd/system/multi-user.target.wants/" + UNIT, "/lib/systemd/system/" + UNIT);
    }
  }

  private static List<String> lines(ContainerNet net, DnsSettings resolver) {
    Addressing v4 = Addressing.v4(net);
    Addressing v6 = Addressing.v6(net);
    List<String> lines = new ArrayList<>(List.of("[Match]", "Name=" + net.name(), "", "[Network]"));
    lines.add(
        "DHCP="
            + (v4.is("dhcp") ? (v6.is("dhcp") ? "yes" : "ipv4") : (v6.is("dhcp") ? "ipv6" : "no")));
    // DHCPv6 has no routes: they come from router advertisements.
    lines.add("IPv6AcceptRA=" + (v6.is("auto") || v6.is("dhcp")));
    for (Addressing ip : List.of(v4, v6)) {
      ip.cidr().ifPresent(cidr -> lines.add("Address=" + cidr));
      ip.nearGateway().ifPresent(gateway -> lines.add("Gateway=" + gateway));
    }
    resolver.servers().forEach(server -> lines.add("DNS=" + server));
    if (!resolver.domains().isEmpty()) {
      lines.add("Domains=" + String.join(" ", resolver.domains()));
    }
    for (Addressing ip : List.of(v4, v6)) {
      ip.farGateway()
          .ifPresent(gateway ->
              lines.addAll(List.of("", "[Route]", "Gateway=" + gateway, "GatewayOnLink=yes")));
    }
    return lines;
  }
}
