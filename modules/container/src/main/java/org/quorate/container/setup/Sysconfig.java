package org.quorate.container.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.quorate.container.config.ContainerNet;
import org.quorate.guest.DnsSettings;

/**
 * The {@code ifcfg} files of the Red Hat family (nm-settings-ifcfg-rh(5)) and of SUSE (ifcfg(5)).
 */
final class Sysconfig {
  private Sysconfig() {}

  static void writeRedHat(ManagedFiles files, List<ContainerNet> nets, DnsSettings resolver)
      throws IOException {
    Map<String, List<String>> contents = new LinkedHashMap<>();
    for (ContainerNet net : configured(nets)) {
      contents.put("ifcfg-" + net.name(), redHat(net, resolver));
      for (Addressing ip : Addressing.both(net)) {
        ip.farGateway()
            .ifPresent(gateway ->
                contents.put(
                    (ip.version6() ? "route6-" : "route-") + net.name(),
                    List.of(
                        gateway + " dev " + net.name(),
                        "default via " + gateway + " dev " + net.name())));
      }
    }
    NetworkSetup.replaceFiles(
        files, "/etc/sysconfig/network-scripts", "(ifcfg|route6?)-.*", contents, 0644);
    if (!contents.isEmpty()) {
      files.edit(
          "/etc/sysconfig/network", 0644, text -> Lines.withVariable(text, "NETWORKING", "yes"));
    }
  }

  private static List<String> redHat(ContainerNet net, DnsSettings resolver) {
    Addressing v4 = Addressing.v4(net);
    Addressing v6 = Addressing.v6(net);
    List<String> lines =
        new ArrayList<>(
            List.of(
                "DEVICE=" + net.name(),
                "ONBOOT=yes",
                "BOOTPROTO=" + (v4.is("dhcp") ? "dhcp" : "none")));
    v4.cidr()
        .ifPresent(
            cidr -> lines.addAll(List.of("IPADDR=" + cidr.text(), "NETMASK=" + cidr.netmask())));
    v4.nearGateway().ifPresent(gateway -> lines.add("GATEWAY=" + gateway));
    if (!v6.method().isEmpty() && !v6.is("manual")) {
      lines.addAll(List.of("IPV6INIT=yes", "IPV6_AUTOCONF=" + (v6.is("static") ? "no" : "yes")));
    }
    if (v6.is("dhcp")) {
      lines.add("DHCPV6C=yes");
    }
    v6.cidr().ifPresent(cidr -> lines.add("IPV6ADDR=" + cidr));
    v6.nearGateway().ifPresent(gateway -> lines.add("IPV6_DEFAULTGW=" + gateway));
    for (int i = 0; i < resolver.servers().size(); i++) {
      lines.add("DNS" + (i + 1) + "=" + resolver.servers().get(i));
    }
    if (!resolver.domains().isEmpty()) {
      lines.add("DOMAIN=\"" + String.join(" ", resolver.domains()) + "\"");
    }
    return lines;
  }

  static void writeSuse(ManagedFiles files, List<ContainerNet> nets) throws IOException {
    Map<String, List<String>> contents = new LinkedHashMap<>();
    for (ContainerNet net : configured(nets)) {
      boolean dhcp4 = Addressing.v4(net).is("dhcp");
      boolean dhcp6 = Addressing.v6(net).is("dhcp");
      List<String> lines =
          new ArrayList<>(
              List.of(
                  "STARTMODE=onboot",
                  "BOOTPROTO="
                      + (dhcp4 ? (dhcp6 ? "dhcp" : "dhcp4") : (dhcp6 ? "dhcp6" : "static"))));
      List<String> routes = new ArrayList<>();
      for (Addressing ip : Addressing.both(net)) {
        ip.cidr().ifPresent(cidr -> lines.add((ip.version6() ? "IPADDR_6=" : "IPADDR=") + cidr));
        ip.farGateway().ifPresent(gateway -> routes.add(gateway + " - - " + net.name()));
        ip.gateway().ifPresent(gateway -> routes.add("default " + gateway + " - " + net.name()));
      }
      contents.put("ifcfg-" + net.name(), lines);
      if (!routes.isEmpty()) {
        contents.put("ifroute-" + net.name(), routes);
      }
    }
    NetworkSetup.replaceFiles(files, "/etc/sysconfig/network", "if(cfg|route)-.*", contents, 0644);
  }

  private static List<ContainerNet> configured(List<ContainerNet> nets) {
    return nets.stream().filter(net -> net.ip().isPresent() || net.ip6().isPresent()).toList();
  }
}
