package org.quorate.host.network;

import java.util.List;
import java.util.Optional;
import org.quorate.host.network.Stanza.Option;

/**
 * An interface's first address of one family, which is the one that the API shows and changes.
 *
 * @param prefix its prefix length, from its own line or from {@code netmask}; empty for none
 */
record InterfaceAddress(Stanza stanza, Option option, String address, String prefix) {
  static Optional<InterfaceAddress> first(List<Stanza> stanzas, boolean six) {
    for (Stanza stanza : stanzas) {
      for (Option option : stanza.all(Stanza.ADDRESS, six)) {
        String[] parts = option.firstWord().split("/", 2);
        String mask = parts.length > 1 ? parts[1] : stanza.netmask().map(Option::value).orElse("");
        return Optional.of(new InterfaceAddress(stanza, option, parts[0], prefix(mask)));
      }
    }
    return Optional.empty();
  }

  /** {@code 255.255.255.0} is 24; any text that is no such mask is returned as it is. */
  static String prefix(String mask) {
    if (!mask.matches("([0-9]{1,3}\\.){3}[0-9]{1,3}")) {
      return mask;
    }
    int bits = 0;
    for (String part : mask.split("\\.", -1)) {
      int value = Integer.parseInt(part);
      if (value > 0xff) {
        return mask;
      }
      bits = bits << Byte.SIZE | value;
    }
    int length = Integer.bitCount(bits);
    return length == Integer.numberOfLeadingZeros(~bits) ? Integer.toString(length) : mask;
  }

  /** The text with another address in this one's place, and the mask as it is written. */
  InterfacesText replaced(InterfacesText text, String newAddress) {
    return text.replaced(option, newAddress + option.value().substring(address.length()));
  }

  /** The text with another address and prefix length in this one's place. */
  InterfacesText replaced(InterfacesText text, String newAddress, String newPrefix) {
    String attributes = option.value().substring(option.firstWord().length());
    InterfacesText changed = text.replaced(option, newAddress + "/" + newPrefix + attributes);
    return changed.without(ownNetmask().stream().toList());
  }

  /** The text without this address. */
  InterfacesText removed(InterfacesText text) {
    return text.without(ownNetmask().map(mask -> List.of(option, mask)).orElse(List.of(option)));
  }

  /** The line {@code netmask}, unless another address needs it. */
  private Optional<Option> ownNetmask() {
    boolean needed =
        stanza.all(Stanza.ADDRESS).stream()
            .anyMatch(other -> !other.equals(option) && lacksMask(other));
    return needed ? Optional.empty() : stanza.netmask();
  }

  private static boolean lacksMask(Option address) {
    return !address.firstWord().contains("/");
  }
}
