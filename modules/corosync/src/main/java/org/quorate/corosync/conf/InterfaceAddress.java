package org.quorate.corosync.conf;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * An address of this host, with its prefix length.
 *
 * @param text an IP address
 */
public record InterfaceAddress(String text, int prefix) {
  /**
   * This host's address for each link: the one in the members' network.
   *
   * @param members the members' addresses, by link
   * @throws InvalidInput naming a link for which there is none, or more than one
   */
  public static SortedMap<Integer, LinkAddress> choose(
      Map<Integer, List<String>> members, List<InterfaceAddress> own) {
    SortedMap<Integer, LinkAddress> links = new TreeMap<>();
    new TreeMap<>(members)
        .forEach(
            (link, there) -> {
              List<String> fitting =
                  own.stream()
                      .filter(address -> there.stream().anyMatch(address::isInSameNetwork))
                      .map(InterfaceAddress::text)
                      .distinct()
                      .toList();
              if (fitting.size() != 1) {
                throw new InvalidInput(
                    Message.of(
                        "join.not-one-address",
                        "this host has {addresses} in the network of {members}: specify one with --link{link}",
                        fitting.isEmpty()
                            ? Message.of("link.has-no-address", "no address")
                            : Message.of(
                                "link.has-addresses", "several addresses ({addresses})", fitting),
                        there,
                        link));
              }
              links.put(link, new LinkAddress(fitting.getFirst()));
            });
    return links;
  }

  /**
   * This host's address for a new cluster.
   *
   * @param named the addresses that its name resolves to
   * @throws InvalidInput if there are several, or none
   */
  public static LinkAddress only(List<InterfaceAddress> own, List<String> named) {
    List<String> all = own.stream().map(InterfaceAddress::text).distinct().toList();
    List<String> byName = all.stream().filter(named::contains).toList();
    List<String> candidates = new ArrayList<>(byName.isEmpty() ? all : byName);
    if (candidates.size() != 1) {
      throw new InvalidInput(
          candidates.isEmpty()
              ? Message.of(
                  "link.only-loopback",
                  "this host has only a loopback address: configure a network address first")
              : Message.of(
                  "link.address-ambiguous",
                  "this host has several addresses ({candidates}): select the one for cluster traffic with --link0",
                  candidates));
    }
    return new LinkAddress(candidates.getFirst());
  }

  /**
   * Parses {@code 10.0.1.1/24}, which may also be a network address.
   *
   * @throws InvalidInput if it is malformed
   */
  public static InterfaceAddress parse(String text) {
    String[] parts = text.strip().split("/", -1);
    try {
      if (parts.length == 2 && parts[1].matches("[0-9]{1,3}")) {
        int bits = InetAddress.ofLiteral(parts[0]).getAddress().length * 8;
        if (Integer.parseInt(parts[1]) <= bits) {
          return new InterfaceAddress(parts[0], Integer.parseInt(parts[1]));
        }
      }
    } catch (IllegalArgumentException name) {
      throw notOne(text);
    }
    throw notOne(text);
  }

  private static InvalidInput notOne(String text) {
    return new InvalidInput(
        Message.of(
            "link.invalid-network",
            "'{value}' is not a valid network: use CIDR notation, such as 10.0.1.0/24",
            Quoted.of(text)));
  }

  @Override
  public String toString() {
    return text + "/" + prefix;
  }

  /** The address of its network; empty if the prefix leaves no room for another host. */
  public Optional<InterfaceAddress> network() {
    byte[] bytes = InetAddress.ofLiteral(text).getAddress();
    for (int bit = prefix; bit < bytes.length * 8; bit++) {
      bytes[bit / 8] &= (byte) ~(0x80 >> bit % 8);
    }
    try {
      return prefix >= bytes.length * 8
          ? Optional.empty()
          : Optional.of(
              new InterfaceAddress(InetAddress.getByAddress(bytes).getHostAddress(), prefix));
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Whether the other address is in this one's network. */
  public boolean isInSameNetwork(String other) {
    byte[] here = InetAddress.ofLiteral(text).getAddress();
    byte[] there;
    try {
      there = InetAddress.ofLiteral(other).getAddress();
    } catch (IllegalArgumentException name) {
      return false;
    }
    if (here.length != there.length) {
      return false;
    }
    for (int bit = 0; bit < prefix; bit++) {
      int mask = 0x80 >> bit % 8;
      if ((here[bit / 8] & mask) != (there[bit / 8] & mask)) {
        return false;
      }
    }
    return true;
  }
}
