package org.quorate.host.network;

import static java.util.Objects.requireNonNullElse;
import static java.util.stream.Collectors.joining;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.host.network.Stanza.Option;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.config.Flag;

/**
 * A requested change of an interface. Only the settings that differ from the file are written, so a
 * form that is sent back unchanged changes no line.
 *
 * @param given the settings by their names in the API; an empty value removes the setting
 */
record InterfaceChange(String name, Map<String, String> given) {
  private static final Set<String> SWITCHES = Set.of("autostart", "bridge_vlan_aware");

  /** A setting that is both given and deleted is set. */
  static InterfaceChange of(String name, Map<String, String> given, List<String> deleted) {
    Map<String, String> all = new LinkedHashMap<>();
    deleted.forEach(key -> all.put(key, ""));
    all.putAll(given);
    return new InterfaceChange(name, all);
  }

  /**
   * The text with this change applied.
   *
   * @param included the text of the files that it includes
   * @throws Refused if the resulting network could not work
   */
  InterfacesText applied(InterfacesText text, String included) {
    Map<String, Map<String, Object>> others = NetworkInterfaces.read(text.text() + "\n" + included);
    Map<String, String> changes = changes(requireNonNullElse(others.remove(name), Map.of()));
    for (String gateway : List.of("gateway", "gateway6")) {
      if (!changes.getOrDefault(gateway, "").isEmpty()) {
        refuseSecond(others, gateway);
      }
    }
    refuseShared(others, changes);

    InterfacesText out = text;
    if (!text.has(name)) {
      out = out.withStanza(name, "inet");
      for (Map.Entry<String, String> option : usual().entrySet()) {
        out = option(out, option.getKey(), option.getValue());
      }
    }
    out = new AddressChange(name, false, changes).applied(out);
    for (Map.Entry<String, String> option : new TreeMap<>(NetworkInterfaces.NAMES).entrySet()) {
      String value = changes.get(option.getValue());
      if (value != null) {
        out = option(out, option.getKey(), written(option.getKey(), value));
      }
    }
    out = new AddressChange(name, true, changes).applied(out);
    out = commented(commented(out, false, changes), true, changes);
    String autostart = changes.get("autostart");
    return autostart == null ? out : out.automatic(name, !autostart.isEmpty());
  }

  /** The settings that differ from the current ones, as {@link #normal} has them. */
  private Map<String, String> changes(Map<String, Object> current) {
    Map<String, String> changes = new LinkedHashMap<>();
    given.forEach((key, value) -> {
      String wanted = normal(key, value);
      if (!wanted.equals(normal(key, current.getOrDefault(key, "").toString()))) {
        changes.put(key, wanted);
      }
    });
    for (String end : List.of("", "6")) {
      // An address has two notations, and one may be set while the other is deleted.
      List<String> keys = List.of("cidr" + end, "address" + end, "netmask" + end);
      if (!value("cidr" + end).isEmpty()) {
        keys.forEach(key -> changes.remove(key, ""));
      } else if (!value("address" + end).isEmpty() && changes.containsKey("address" + end)) {
        changes.remove("cidr" + end);
      }
    }
    if (given.containsKey("bridge_ports")
        && !current.containsKey("bridge_ports")
        && value("type").equals("bridge")) {
      changes.putIfAbsent("bridge_ports", ""); // the option is what makes it a bridge
    }
    return changes;
  }

  /** One spelling for each value; empty for a setting that is absent or off. */
  private static String normal(String key, String value) {
    if (SWITCHES.contains(key)) {
      return Flag.isOn(value) ? "yes" : "";
    }
    return switch (key) {
      case "bridge_ports", "bridge_vids", "slaves" -> NetworkInterfaces.list(value);
      case "netmask" -> InterfaceAddress.prefix(value);
      case "comments", "comments6" ->
          value.stripTrailing().lines().map(String::stripTrailing).collect(joining("\n"));
      default -> value;
    };
  }

  private static String written(String key, String value) {
    return key.equals("bridge-ports") && value.isEmpty() ? "none" : value;
  }

  /** Sets an option where it stands, or else in the first stanza; an empty value removes it. */
  private InterfacesText option(InterfacesText text, String key, String value) {
    List<Stanza> stanzas = text.stanzas(name);
    List<Option> old = stanzas.stream().flatMap(stanza -> stanza.all(key).stream()).toList();
    if (value.isEmpty()) {
      return text.without(old);
    }
    return old.isEmpty()
        ? text.added(NetworkInterfaces.main(stanzas, false).orElse(stanzas.getFirst()), key, value)
        : text.replaced(old.getFirst(), value).without(old.subList(1, old.size()));
  }

  private InterfacesText commented(InterfacesText text, boolean six, Map<String, String> changes) {
    String comment = changes.get(six ? "comments6" : "comments");
    Optional<Stanza> stanza = NetworkInterfaces.main(text.stanzas(name), six);
    if (comment == null || (comment.isEmpty() && stanza.isEmpty())) {
      return text;
    }
    if (comment.lines().anyMatch(line -> line.endsWith("\\"))) {
      throw Refused.parameter(
          six ? "comments6" : "comments",
          Message.of(
              "host.network.comment-backslash",
              "a backslash at the end of a line would continue the comment in the next line"));
    }
    // Each of the two comments needs a stanza of its family.
    InterfacesText out = stanza.isPresent() ? text : text.withStanza(name, six ? "inet6" : "inet");
    return out.commented(NetworkInterfaces.main(out.stanzas(name), six).orElseThrow(), comment);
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
        if (value("slaves").isEmpty()) {
          throw Refused.parameter(
              "slaves", Message.of("host.network.empty-bond", "a bond requires member interfaces"));
        }
        yield new TreeMap<>(Map.of("bond-miimon", "100", "bond-mode", "balance-rr"));
      }
      case "vlan" -> {
        if (!name.matches(".+\\.[0-9]{1,4}") && value("vlan-raw-device").isEmpty()) {
          throw Refused.parameter(
              "vlan-raw-device",
              Message.of(
                  "host.network.vlan-without-parent",
                  "a VLAN requires a parent interface, or a name such as eno1.5"));
        }
        yield Map.of();
      }
      default -> Map.of();
    };
  }

  private static void refuseSecond(Map<String, Map<String, Object>> others, String key) {
    others.forEach((other, settings) -> {
      if (settings.containsKey(key)) {
        throw Refused.parameter(
            key,
            Message.of(
                "host.network.second-gateway",
                "Default gateway already exists on interface '{iface}'.",
                other));
      }
    });
  }

  /** A NIC can belong to only one bridge or bond. */
  private void refuseShared(Map<String, Map<String, Object>> others, Map<String, String> changes) {
    for (String key : List.of("bridge_ports", "slaves")) {
      Set<String> wanted = new HashSet<>(ports(changes.get(key)));
      if (wanted.contains(name)) {
        throw Refused.parameter(
            "type",
            Message.of(
                "host.network.own-port", "'{iface}' cannot be its own port or member", name));
      }
      others.forEach((other, settings) -> {
        for (String kind : List.of("bridge_ports", "slaves")) {
          Set<String> both =
              new HashSet<>(ports(settings.get(kind) instanceof String text ? text : null));
          both.retainAll(wanted);
          if (!both.isEmpty()) {
            throw Refused.parameter(
                key,
                Message.of(
                    "host.network.ports-used", "[{ports}] already used by '{iface}'", both, other));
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
