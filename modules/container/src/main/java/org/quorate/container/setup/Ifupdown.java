package org.quorate.container.setup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.quorate.container.config.ContainerNet;
import org.quorate.model.Progress;

/**
 * {@code /etc/network/interfaces}, see interfaces(5). The stanzas of configured interfaces are
 * replaced where they stand and keep the options that the container added. Addresses have a {@code
 * netmask} line, which all three implementations of ifup accept and BusyBox's needs.
 */
final class Ifupdown {
  private static final String FILE = "/etc/network/interfaces";
  private static final Pattern STANZA =
      Pattern.compile("iface|mapping|auto|allow-.*|source|source-directory|rename");
  private static final Set<String> OWN_OPTIONS =
      Set.of("address", "netmask", "gateway", "broadcast", "network");

  private Ifupdown() {}

  static void write(
      ManagedFiles files, List<ContainerNet> nets, List<ContainerNet> all, Progress progress)
      throws IOException {
    if (nets.isEmpty() && !all.isEmpty()) {
      return;
    }
    if (!files.root().isDirectory("/etc/network")) {
      if (!nets.isEmpty()) {
        progress.warn(
            "the container has no /etc/network, so its network is not set up. Install ifupdown in it, or set host-managed=1 on its interfaces.");
      }
      return;
    }
    files.edit(FILE, 0644, text -> edit(text, nets));
  }

  static String edit(String text, List<ContainerNet> nets) {
    // By "NAME FAMILY": the stanzas that are still to be written.
    Map<String, List<String>> missing = new LinkedHashMap<>();
    for (ContainerNet net : nets) {
      for (Addressing ip : Addressing.both(net)) {
        if (!ip.method().isEmpty()) {
          missing.put(net.name() + (ip.version6() ? " inet6" : " inet"), stanza(net.name(), ip));
        }
      }
    }
    Set<String> names =
        missing.keySet().stream().map(key -> words(key).getFirst()).collect(Collectors.toSet());
    List<String> old = Lines.of(text.isBlank() ? "auto lo\niface lo inet loopback\n" : text);
    Set<String> automatic = new HashSet<>();
    old.stream()
        .map(Ifupdown::words)
        .filter(words -> words.getFirst().equals("auto"))
        .forEach(automatic::addAll);
    List<String> out = new ArrayList<>();
    for (List<String> stanza : stanzas(old)) {
      List<String> head = words(stanza.getFirst());
      if (head.size() < 3 || !head.getFirst().equals("iface") || !names.contains(head.get(1))) {
        out.addAll(stanza);
        continue;
      }
      List<String> replacement = missing.remove(head.get(1) + " " + head.get(2));
      if (replacement != null) {
        add(out, replacement, automatic);
        out.addAll(foreignOptions(stanza));
      } else if (nets.stream()
          .anyMatch(net -> net.name().equals(head.get(1)) && isConfigured(net, head.get(2)))) {
        // A further stanza of the same family is an address that the container added.
        out.addAll(stanza);
      }
    }
    for (List<String> stanza : missing.values()) {
      if (!out.isEmpty() && !out.getLast().isBlank()) {
        out.add("");
      }
      add(out, stanza, automatic);
    }
    return Lines.join(out);
  }

  private static boolean isConfigured(ContainerNet net, String family) {
    return (family.equals("inet6") ? net.ip6() : net.ip()).isPresent();
  }

  private static void add(List<String> out, List<String> stanza, Set<String> automatic) {
    String name = words(stanza.getFirst()).get(1);
    if (automatic.add(name)) {
      out.add("auto " + name);
    }
    out.addAll(stanza);
  }

  private static List<List<String>> stanzas(List<String> lines) {
    List<List<String>> stanzas = new ArrayList<>();
    for (String line : lines) {
      if (stanzas.isEmpty() || STANZA.matcher(words(line).getFirst()).matches()) {
        stanzas.add(new ArrayList<>());
      }
      stanzas.getLast().add(line);
    }
    return stanzas;
  }

  private static List<String> foreignOptions(List<String> stanza) {
    List<String> kept = new ArrayList<>();
    boolean marked = false;
    for (String line : stanza.subList(1, stanza.size())) {
      marked |= line.strip().equals(Lines.BEGIN);
      if (!marked && !OWN_OPTIONS.contains(words(line).getFirst())) {
        kept.add(line);
      }
      marked &= !line.strip().equals(Lines.END);
    }
    return kept;
  }

  private static List<String> stanza(String name, Addressing ip) {
    List<String> lines = new ArrayList<>();
    lines.add("iface %s %s %s".formatted(name, ip.version6() ? "inet6" : "inet", ip.method()));
    ip.cidr()
        .ifPresent(cidr -> {
          lines.add("\taddress " + cidr.text());
          lines.add(
              "\tnetmask " + (ip.version6() ? Integer.toString(cidr.prefix()) : cidr.netmask()));
        });
    ip.nearGateway().ifPresent(gateway -> lines.add("\tgateway " + gateway));
    ip.farGateway()
        .ifPresent(gateway -> {
          String route = ip.version6() ? "ip -6 route" : "ip route";
          lines.add(Lines.BEGIN);
          lines.add("\tpost-up %s add %s dev %s".formatted(route, gateway, name));
          lines.add("\tpost-up %s add default via %s dev %s".formatted(route, gateway, name));
          lines.add("\tpre-down %s del default via %s dev %s".formatted(route, gateway, name));
          lines.add("\tpre-down %s del %s dev %s".formatted(route, gateway, name));
          lines.add(Lines.END);
        });
    return lines;
  }

  private static List<String> words(String line) {
    return List.of(line.strip().split("\\s+", -1));
  }
}
