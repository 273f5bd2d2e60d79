package org.quorate.host.network;

import static org.quorate.host.network.Stanza.ADDRESS;
import static org.quorate.host.network.Stanza.GATEWAY;
import static org.quorate.host.network.Stanza.NETMASK;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.host.network.Stanza.Option;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;

/**
 * The part of an {@link InterfaceChange} that concerns the address and gateway of one family.
 *
 * @param changes by their names in the API; an empty value removes the setting
 */
record AddressChange(String name, boolean six, Map<String, String> changes) {
  private static final int BITS_FOUR = 32;
  private static final int BITS_SIX = 128;

  /** The methods that ignore an address, or fetch one in its place. */
  private static final Set<String> WITHOUT_ADDRESS = Set.of("manual", "dhcp", "auto");

  InterfacesText applied(InterfacesText text) {
    // A new gateway follows its address, and a stanza can go once it has lost both.
    Optional<String> gateway = change(GATEWAY);
    InterfacesText out = gateway.equals(Optional.of("")) ? text.without(gateways(text)) : text;
    InterfacesText addressed = address(out);
    return gateway
        .filter(one -> !one.isEmpty())
        .map(one -> gateway(addressed, one))
        .orElse(addressed);
  }

  private String key(String setting) {
    return six ? setting + "6" : setting;
  }

  private Optional<String> change(String setting) {
    return Optional.ofNullable(changes.get(key(setting)));
  }

  private Optional<InterfaceAddress> current(InterfacesText text) {
    return InterfaceAddress.first(text.stanzas(name), six);
  }

  private InterfacesText address(InterfacesText text) {
    Optional<InterfaceAddress> current = current(text);
    Optional<String> cidr = change("cidr").filter(one -> !one.isEmpty());
    Optional<String> address = change(ADDRESS).filter(one -> !one.isEmpty());
    if (cidr.isPresent()) {
      String[] parts = cidr.get().split("/", 2);
      return set(text, parts[0], parts[1]);
    }
    if (address.isEmpty() && (change("cidr").isPresent() || change(ADDRESS).isPresent())) {
      return current.map(old -> removed(text, old)).orElse(text);
    }
    if (address.isEmpty() && change(NETMASK).isEmpty()) {
      return text;
    }
    if (change(NETMASK).isEmpty() && current.isPresent()) {
      return current.get().replaced(text, address.orElseThrow());
    }
    String prefix = InterfaceAddress.prefix(change(NETMASK).orElse(""));
    if (!prefix.matches("[0-9]{1,3}") || Integer.parseInt(prefix) > (six ? BITS_SIX : BITS_FOUR)) {
      throw Refused.parameter(
          key(NETMASK),
          prefix.isEmpty()
              ? Message.of(
                  "host.network.needs-netmask",
                  "an address requires a netmask: specify it, or use '{key}'",
                  key("cidr"))
              : Message.of(
                  "host.network.invalid-netmask",
                  "'{netmask}' is not a valid netmask",
                  Quoted.of(prefix)));
    }
    return set(
        text,
        address
            .or(() -> current.map(InterfaceAddress::address))
            .orElseThrow(() ->
                Refused.parameter(
                    key(ADDRESS),
                    Message.of("host.network.needs-address", "a netmask requires an address"))),
        prefix);
  }

  private InterfacesText set(InterfacesText text, String address, String prefix) {
    Optional<InterfaceAddress> current = current(text);
    if (current.isPresent()) {
      return current.get().replaced(text, address, prefix);
    }
    InterfacesText out = withStanza(text);
    Stanza stanza = home(out).orElseThrow();
    if (WITHOUT_ADDRESS.contains(stanza.method())) {
      out = out.withMethod(stanza, "static");
    }
    return out.added(stanza, ADDRESS, address + "/" + prefix);
  }

  private InterfacesText removed(InterfacesText text, InterfaceAddress old) {
    InterfacesText out = old.removed(text);
    List<Stanza> stanzas = out.stanzas(name);
    Stanza stanza =
        stanzas.stream().filter(one -> one.head() == old.stanza().head()).findFirst().orElseThrow();
    if (stanza.end() == stanza.head() + 1 && !stanza.equals(stanzas.getFirst())) {
      return out.without(stanza);
    }
    return stanza.all(ADDRESS).isEmpty() && stanza.method().equals("static")
        ? out.withMethod(stanza, "manual")
        : out;
  }

  private List<Option> gateways(InterfacesText text) {
    return text.stanzas(name).stream().flatMap(one -> one.all(GATEWAY, six).stream()).toList();
  }

  private InterfacesText gateway(InterfacesText text, String gateway) {
    List<Option> old = gateways(text);
    if (!old.isEmpty()) {
      return text.replaced(old.getFirst(), gateway);
    }
    InterfacesText out = withStanza(text);
    return out.added(home(out).orElseThrow(), GATEWAY, gateway);
  }

  private InterfacesText withStanza(InterfacesText text) {
    return home(text).isPresent() ? text : text.withStanza(name, family());
  }

  /** The stanza for a new line of this family. */
  private Optional<Stanza> home(InterfacesText text) {
    return current(text)
        .map(InterfaceAddress::stanza)
        .or(() -> text.stanza(name, family()))
        .or(() -> text.stanza(name, ""));
  }

  private String family() {
    return six ? "inet6" : "inet";
  }
}
