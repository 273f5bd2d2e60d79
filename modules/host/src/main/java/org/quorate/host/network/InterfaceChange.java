package org.quorate.host.network;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.model.Refused;
import org.quorate.model.config.Flag;

/**
 * A requested change of an interface, as options of interfaces(5); null removes an option.
 *
 * @param four of the stanza {@code inet}
 * @param six of the stanza {@code inet6}
 * @param given the settings by their names in the API
 */
public record InterfaceChange(
    String name,
    Map<String, @Nullable String> four,
    Map<String, @Nullable String> six,
    Map<String, String> given) {
  private static final String ADDRESS = "address";
  private static final String GATEWAY = "gateway";

  /** The API's option names that differ from the file's. */
  private static final Map<String, String> OPTIONS =
      Map.of(
          "bridge_ports", "bridge-ports",
          "bridge_vids", "bridge-vids",
          "bridge_vlan_aware", "bridge-vlan-aware",
          "slaves", "bond-slaves",
          "bond_mode", "bond-mode",
          "bond_xmit_hash_policy", "bond-xmit-hash-policy");

  private static final Set<String> PLAIN =
      Set.of("mtu", "vlan-id", "vlan-raw-device", "bond-primary");

  static InterfaceChange of(String name, Map<String, String> given, List<String> deleted) {
    Map<String, @Nullable String> four = new LinkedHashMap<>();
    Map<String, @Nullable String> six = new LinkedHashMap<>();
    deleted.forEach(key -> option(key, null, four, six));
    cidr(given, "", 32).ifPresent(address -> four.put(ADDRESS, address));
    cidr(given, "6", 128).ifPresent(address -> six.put(ADDRESS, address));
    given.forEach(
        (key, value) -> {
          if (!Set.of("cidr", "cidr6", ADDRESS, "address6").contains(key)) {
            option(key, value, four, six);
          }
        });
    return new InterfaceChange(name, four, six, given);
  }

  private static void option(
      String key,
      @Nullable String value,
      Map<String, @Nullable String> four,
      Map<String, @Nullable String> six) {
    switch (key) {
      case "cidr", ADDRESS -> four.put(ADDRESS, value);
      case "cidr6", "address6" -> six.put(ADDRESS, value);
      case GATEWAY -> four.put(GATEWAY, value);
      case "gateway6" -> six.put(GATEWAY, value);
      case "bridge_vlan_aware" ->
          four.put("bridge-vlan-aware", value != null && Flag.isOn(value) ? "yes" : null);
      case "bridge_ports" ->
          four.put("bridge-ports", value == null || value.isBlank() ? "none" : spaced(value));
      case "slaves", "bridge_vids" ->
          four.put(OPTIONS.getOrDefault(key, key), value == null ? null : spaced(value));
      default -> {
        if (PLAIN.contains(key) || OPTIONS.containsKey(key)) {
          four.put(OPTIONS.getOrDefault(key, key), value);
        }
      }
    }
  }

  private static @Nullable String spaced(String list) {
    String text = String.join(" ", list.strip().split("[ ,;]+"));
    return text.isEmpty() ? null : text;
  }

  private static Optional<String> cidr(Map<String, String> given, String end, int bits) {
    if (given.containsKey("cidr" + end) || !given.containsKey("address" + end)) {
      return Optional.ofNullable(given.get("cidr" + end));
    }
    String mask = given.getOrDefault("netmask" + end, Integer.toString(bits));
    return Optional.of(given.get("address" + end) + "/" + NetworkInterfaces.prefix(mask, false));
  }

  /**
   * The text with this change applied.
   *
   * @throws Refused if the resulting network could not work
   */
  InterfacesText applied(InterfacesText text) {
    Map<String, Map<String, Object>> all = NetworkInterfaces.read(text.text());
    all.remove(name);
    if (four.get(GATEWAY) != null) {
      refuseSecond(all, GATEWAY);
    }
    if (six.get(GATEWAY) != null) {
      refuseSecond(all, "gateway6");
    }
    Map<String, @Nullable String> options = new LinkedHashMap<>();
    if (!text.has(name)) {
      options.putAll(usual());
    }
    options.putAll(four);
    refuseShared(all, options);
    InterfacesText out =
        text.with(name, "inet", method(options), options.isEmpty() ? Map.of() : masked(options));
    if (six.containsKey(ADDRESS) && six.get(ADDRESS) == null) {
      out = out.without(name, "inet6");
    } else if (!six.isEmpty()) {
      out = out.with(name, "inet6", method(six), masked(six));
    }
    if (given.containsKey("comments")) {
      out = out.commented(name, "inet", value("comments"));
    }
    if (given.containsKey("comments6") && out.has(name, "inet6")) {
      out = out.commented(name, "inet6", value("comments6"));
    }
    return given.containsKey("autostart")
        ? out.automatic(name, Flag.isOn(value("autostart")))
        : out;
  }

  private static @Nullable String method(Map<String, @Nullable String> options) {
    if (!options.containsKey(ADDRESS)) {
      return null;
    }
    return options.get(ADDRESS) == null ? "manual" : "static";
  }

  /** The prefix length is written after the address, so a separate netmask line is removed. */
  private static Map<String, @Nullable String> masked(Map<String, @Nullable String> options) {
    Map<String, @Nullable String> out = new LinkedHashMap<>(options);
    if (out.containsKey(ADDRESS)) {
      out.put("netmask", null);
    }
    return out;
  }

  /** The default options of a new interface of its type. */
  private Map<String, String> usual() {
    return switch (value("type")) {
      case "bridge" -> {
        Map<String, String> bridge = new LinkedHashMap<>();
        bridge.put("bridge-ports", "none");
        bridge.put("bridge-stp", "off");
        bridge.put("bridge-fd", "0");
        yield bridge;
      }
      case "bond" -> {
        if (!given.containsKey("slaves")) {
          throw Refused.parameter("slaves", "a bond requires member interfaces");
        }
        yield Map.of("bond-miimon", "100", "bond-mode", "balance-rr");
      }
      case "vlan" -> {
        if (!name.matches(".+\\.[0-9]{1,4}") && !given.containsKey("vlan-raw-device")) {
          throw Refused.parameter(
              "vlan-raw-device", "a VLAN requires a parent interface, or a name such as eno1.5");
        }
        yield Map.of();
      }
      default -> Map.of();
    };
  }

  private static void refuseSecond(Map<String, Map<String, Object>> others, String key) {
    others.forEach(
        (other, settings) -> {
          if (settings.containsKey(key)) {
            throw Refused.parameter(
                key, "Default gateway already exists on interface '" + other + "'.");
          }
        });
  }

  /** A NIC can belong to only one bridge or bond. */
  private void refuseShared(
      Map<String, Map<String, Object>> others, Map<String, @Nullable String> options) {
    for (String key : List.of("bridge-ports", "bond-slaves")) {
      Set<String> wanted = new HashSet<>(ports(options.get(key)));
      if (wanted.contains(name)) {
        throw Refused.parameter("type", "'" + name + "' cannot be its own port or member");
      }
      others.forEach(
          (other, settings) -> {
            for (String kind : List.of("bridge_ports", "slaves")) {
              Set<String> both =
                  new HashSet<>(ports(settings.get(kind) instanceof String text ? text : null));
              both.retainAll(wanted);
              if (!both.isEmpty()) {
                throw Refused.parameter(
                    key.equals("bond-slaves") ? "slaves" : "bridge_ports",
                    both + " already used by '" + other + "'");
              }
            }
          });
    }
  }

  private static List<String> ports(@Nullable String text) {
    return text == null || text.isBlank() || text.equals("none")
        ? List.of()
        : List.of(text.strip().split("\\s+"));
  }

  private String value(String key) {
    return given.getOrDefault(key, "");
  }
}
