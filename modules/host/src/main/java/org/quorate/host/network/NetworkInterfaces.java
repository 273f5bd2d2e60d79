package org.quorate.host.network;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.host.network.Stanza.Option;
import org.quorate.model.config.Flag;

/** Parses {@code /etc/network/interfaces} (interfaces(5)) into the API's representation. */
public final class NetworkInterfaces {
  /** The API's names of the options that apply to an interface as a whole. */
  static final Map<String, String> NAMES =
      Map.ofEntries(
          Map.entry("mtu", "mtu"),
          Map.entry("bridge-ports", "bridge_ports"),
          Map.entry("bridge-vlan-aware", "bridge_vlan_aware"),
          Map.entry("bridge-vids", "bridge_vids"),
          Map.entry("bridge-stp", "bridge_stp"),
          Map.entry("bridge-fd", "bridge_fd"),
          Map.entry("bond-slaves", "slaves"),
          Map.entry("bond-mode", "bond_mode"),
          Map.entry("bond-xmit-hash-policy", "bond_xmit_hash_policy"),
          Map.entry("bond-primary", "bond-primary"),
          Map.entry("vlan-id", "vlan-id"),
          Map.entry("vlan-raw-device", "vlan-raw-device"));

  /** The options whose value is a list, which may continue in a repetition of the option. */
  static final Set<String> LISTS = Set.of("bridge-ports", "bridge-vids", "bond-slaves");

  /** By the kernel's numbers, which the file may have instead. */
  private static final List<String> BOND_MODES =
      List.of(
          "balance-rr",
          "active-backup",
          "balance-xor",
          "broadcast",
          "802.3ad",
          "balance-tlb",
          "balance-alb");

  private NetworkInterfaces() {}

  /** The interfaces by name; unrelated lines are skipped. */
  static Map<String, Map<String, Object>> read(String text) {
    InterfacesText parsed = InterfacesText.parse(text);
    Set<String> automatic = parsed.automatic();
    Map<String, Map<String, Object>> all = new TreeMap<>();
    parsed.stanzas().stream()
        .collect(Collectors.groupingBy(Stanza::name))
        .forEach((name, stanzas) -> {
          Map<String, Object> settings = new LinkedHashMap<>();
          family(stanzas, false, settings);
          family(stanzas, true, settings);
          options(stanzas, settings);
          if (automatic.contains(name)) {
            settings.put("autostart", 1);
          }
          all.put(name, settings);
        });
    return all;
  }

  /** The stanza that has the method and the comment of one family. */
  static Optional<Stanza> main(List<Stanza> stanzas, boolean six) {
    return stanzas.stream().filter(stanza -> stanza.isSix() == six).findFirst();
  }

  private static void family(List<Stanza> stanzas, boolean six, Map<String, Object> settings) {
    String end = six ? "6" : "";
    Optional<Stanza> main = main(stanzas, six);
    main.ifPresent(
        one -> settings.put("method" + end, one.method().isEmpty() ? "manual" : one.method()));
    InterfaceAddress.first(stanzas, six)
        .ifPresent(first -> {
          if (settings.getOrDefault("method" + end, "manual").equals("manual")) {
            settings.put("method" + end, "static");
          }
          settings.put("address" + end, first.address());
          if (!first.prefix().isEmpty()) {
            settings.put("netmask" + end, first.prefix());
            settings.put("cidr" + end, first.address() + "/" + first.prefix());
          }
        });
    stanzas.stream()
        .flatMap(stanza -> stanza.all(Stanza.GATEWAY, six).stream())
        .findFirst()
        .ifPresent(gateway -> settings.put("gateway" + end, gateway.value()));
    main.map(Stanza::comment)
        .filter(lines -> !lines.isEmpty())
        .ifPresent(lines -> settings.put("comments" + end, String.join("\n", lines) + "\n"));
  }

  private static void options(List<Stanza> stanzas, Map<String, Object> settings) {
    Map<String, List<String>> values = new LinkedHashMap<>();
    for (Stanza stanza : stanzas) {
      for (Option option : stanza.options()) {
        values.computeIfAbsent(option.key(), _ -> new ArrayList<>()).add(option.value());
      }
    }
    values.forEach((key, all) -> {
      String name = NAMES.get(key);
      if (name != null) {
        settings.put(name, value(key, all));
      }
    });
  }

  private static Object value(String key, List<String> all) {
    String first = all.getFirst();
    if (LISTS.contains(key)) {
      return list(String.join(" ", all));
    }
    if (key.equals("bridge-vlan-aware")) {
      return Flag.isOn(first) ? 1 : 0;
    }
    return key.equals("bond-mode") && first.matches("[0-6]")
        ? BOND_MODES.get(Integer.parseInt(first))
        : first;
  }

  /** The items with one blank between them; {@code none} is the empty list. */
  static String list(String text) {
    return Stream.of(text.split("[\\s,;]+"))
        .filter(item -> !item.isEmpty() && !item.equals("none"))
        .collect(Collectors.joining(" "));
  }
}
