package org.quorate.host.network;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One {@code iface} stanza of an {@link InterfacesText}. An interface may have several, and the
 * family of an address or gateway need not be that of its stanza (interfaces(5) of ifupdown2).
 *
 * @param head the index of its first line
 * @param family {@code inet}, {@code inet6}, …; empty for ifupdown2's short head
 * @param method {@code static}, {@code dhcp}, …; empty if it has none
 * @param comment the lines directly after its options, without their {@code #}
 */
record Stanza(
    int head,
    String name,
    String family,
    String method,
    List<Option> options,
    List<String> comment) {
  static final String ADDRESS = "address";
  static final String NETMASK = "netmask";
  static final String GATEWAY = "gateway";

  /**
   * One option.
   *
   * @param line its index
   * @param key in ifupdown2's spelling, whichever the file has
   */
  record Option(int line, String key, String value) {
    static Option of(int line, String text) {
      String[] words = text.split("\\s+", 2);
      String key = words[0].equals("slaves") ? "bond-slaves" : words[0].replace('_', '-');
      return new Option(line, key, words.length > 1 ? words[1] : "");
    }

    /** An address may be followed by attributes. */
    String firstWord() {
      return value.replaceFirst("\\s.*", "");
    }

    /** Whether its value is an IPv6 address. */
    boolean isSix() {
      return firstWord().contains(":");
    }
  }

  boolean hasTheSettingsOf(Stanza other) {
    return settings().equals(other.settings());
  }

  private List<String> settings() {
    return Stream.concat(
            Stream.of(name, family, method), options.stream().map(one -> one.key + " " + one.value))
        .toList();
  }

  boolean isSix() {
    return family.equals("inet6");
  }

  List<Option> all(String key) {
    return options.stream().filter(option -> option.key().equals(key)).toList();
  }

  /** Its addresses or gateways of one family. */
  List<Option> all(String key, boolean six) {
    return all(key).stream().filter(option -> option.isSix() == six).toList();
  }

  /** The line with the mask of those of its addresses that have none of their own. */
  Optional<Option> netmask() {
    return all(NETMASK).stream().findFirst();
  }

  /** The index of the line after its last option. */
  int optionsEnd() {
    return (options.isEmpty() ? head : options.getLast().line()) + 1;
  }

  /** The index of the line after its comment. */
  int end() {
    return optionsEnd() + comment.size();
  }
}
