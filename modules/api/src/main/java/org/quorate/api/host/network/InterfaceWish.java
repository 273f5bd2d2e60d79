package org.quorate.api.host.network;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.model.InvalidInput;
import org.quorate.model.config.Flag;

/**
 * What somebody wants of an interface, in the options of interfaces(5); null takes one away.
 *
 * @param four of the stanza {@code inet}
 * @param six of the stanza {@code inet6}
 */
record InterfaceWish(
    String name, Map<String, @Nullable String> four, Map<String, @Nullable String> six, Call call) {
  /** The kernel takes 15 characters; an alias has a number behind its card's name. */
  static final Type NAME = Type.matching("[A-Za-z][A-Za-z0-9_.-]{0,14}(:[0-9]{1,4})?");

  private static final Type NAMES = Type.matching("([A-Za-z][A-Za-z0-9_.-]{0,14}([ ,;]+|$))*");
  private static final Type FOUR = address("IPv4 address", false);
  private static final Type SIX = address("IPv6 address", true);
  private static final String ADDRESS = "address";
  private static final String GATEWAY = "gateway";

  /** The API's names, where they are not the file's. */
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
        .optional(ADDRESS, FOUR, "Its address, with netmask")
        .optional("netmask", Type.matching("[0-9]{1,2}|([0-9]{1,3}\\.){3}[0-9]{1,3}"), "As 24")
        .optional(GATEWAY, FOUR, "Where all else goes")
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

  static InterfaceWish of(Call call, String name) {
    Map<String, @Nullable String> four = new LinkedHashMap<>();
    Map<String, @Nullable String> six = new LinkedHashMap<>();
    call.list("delete").forEach(key -> option(key, null, four, six));
    cidr(call, "", 32).ifPresent(address -> four.put(ADDRESS, address));
    cidr(call, "6", 128).ifPresent(address -> six.put(ADDRESS, address));
    call.all()
        .forEach(
            (key, value) -> {
              if (!Set.of("cidr", "cidr6", ADDRESS, "address6").contains(key)) {
                option(key, value, four, six);
              }
            });
    return new InterfaceWish(name, four, six, call);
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

  private static Optional<String> cidr(Call call, String end, int bits) {
    if (call.optional("cidr" + end).isPresent() || call.optional("address" + end).isEmpty()) {
      return call.optional("cidr" + end);
    }
    String mask = call.optional("netmask" + end).orElse(Integer.toString(bits));
    return Optional.of(call.string("address" + end) + "/" + NetworkInterfaces.prefix(mask, false));
  }

  /**
   * The text with the wish in it.
   *
   * @throws ApiException when the network could not work so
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
    if (call.optional("comments").isPresent()) {
      out = out.commented(name, "inet", call.string("comments"));
    }
    if (call.optional("comments6").isPresent() && out.has(name, "inet6")) {
      out = out.commented(name, "inet6", call.string("comments6"));
    }
    return call.optional("autostart").isPresent()
        ? out.automatic(name, call.flag("autostart", false))
        : out;
  }

  private static @Nullable String method(Map<String, @Nullable String> options) {
    if (!options.containsKey(ADDRESS)) {
      return null;
    }
    return options.get(ADDRESS) == null ? "manual" : "static";
  }

  /** The mask is written behind the address, so a line of its own goes. */
  private static Map<String, @Nullable String> masked(Map<String, @Nullable String> options) {
    Map<String, @Nullable String> out = new LinkedHashMap<>(options);
    if (out.containsKey(ADDRESS)) {
      out.put("netmask", null);
    }
    return out;
  }

  /** What a new one of its type begins with. */
  private Map<String, String> usual() {
    return switch (call.string("type")) {
      case "bridge" -> {
        Map<String, String> bridge = new LinkedHashMap<>();
        bridge.put("bridge-ports", "none");
        bridge.put("bridge-stp", "off");
        bridge.put("bridge-fd", "0");
        yield bridge;
      }
      case "bond" -> {
        if (call.optional("slaves").isEmpty()) {
          throw ApiException.parameter("slaves", "a bond needs cards");
        }
        yield Map.of("bond-miimon", "100", "bond-mode", "balance-rr");
      }
      case "vlan" -> {
        if (!name.matches(".+\\.[0-9]{1,4}") && call.optional("vlan-raw-device").isEmpty()) {
          throw ApiException.parameter(
              "vlan-raw-device", "a VLAN needs its card, or a name as eno1.5");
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
            throw ApiException.parameter(
                key, "Default gateway already exists on interface '" + other + "'.");
          }
        });
  }

  /** A card is in one bridge or bond. */
  private void refuseShared(
      Map<String, Map<String, Object>> others, Map<String, @Nullable String> options) {
    for (String key : List.of("bridge-ports", "bond-slaves")) {
      Set<String> wanted = new HashSet<>(ports(options.get(key)));
      if (wanted.contains(name)) {
        throw ApiException.parameter("type", "'" + name + "' cannot be a part of itself");
      }
      others.forEach(
          (other, settings) -> {
            for (String kind : List.of("bridge_ports", "slaves")) {
              Set<String> both =
                  new HashSet<>(ports(settings.get(kind) instanceof String text ? text : null));
              both.retainAll(wanted);
              if (!both.isEmpty()) {
                throw ApiException.parameter(
                    key.equals("bond-slaves") ? "slaves" : "bridge_ports",
                    both + " are in '" + other + "' already");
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
}
