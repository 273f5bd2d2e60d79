package org.quorate.model.net;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * An IP address with a prefix length: that of an interface, or a network.
 *
 * @param text an IP address
 */
public record Cidr(String text, int prefix) {

  /**
   * Parses {@code 10.0.1.1/24}, which may also be a network address.
   *
   * @throws InvalidInput if it is malformed
   */
  public static Cidr parse(String text) {
    return of(text.strip())
        .orElseThrow(() ->
            new InvalidInput(
                Message.of(
                    "link.invalid-network",
                    "'{value}' is not a valid network: use CIDR notation, such as 10.0.1.0/24",
                    Quoted.of(text))));
  }

  /** As {@link #parse}; empty if it is malformed. No name is resolved. */
  public static Optional<Cidr> of(String text) {
    String[] parts = text.split("/", -1);
    if (parts.length != 2 || !parts[1].matches("[0-9]{1,3}")) {
      return Optional.empty();
    }
    try {
      int bits = InetAddress.ofLiteral(parts[0]).getAddress().length * Byte.SIZE;
      int prefix = Integer.parseInt(parts[1]);
      return prefix <= bits ? Optional.of(new Cidr(parts[0], prefix)) : Optional.empty();
    } catch (IllegalArgumentException name) {
      return Optional.empty();
    }
  }

  @Override
  public String toString() {
    return text + "/" + prefix;
  }

  /** The address of its network; empty if the prefix leaves no room for another host. */
  public Optional<Cidr> network() {
    byte[] bytes = InetAddress.ofLiteral(text).getAddress();
    for (int bit = prefix; bit < bytes.length * 8; bit++) {
      bytes[bit / 8] &= (byte) ~(0x80 >> bit % 8);
    }
    try {
      return prefix >= bytes.length * 8
          ? Optional.empty()
          : Optional.of(new Cidr(InetAddress.getByAddress(bytes).getHostAddress(), prefix));
    } catch (UnknownHostException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Whether the other address is in this one's network; false if it is no IP address. */
  public boolean isInSameNetwork(String other) {
    try {
      return contains(InetAddress.ofLiteral(other));
    } catch (IllegalArgumentException name) {
      return false;
    }
  }

  /** Whether the address is in this one's network. */
  public boolean contains(InetAddress other) {
    byte[] here = InetAddress.ofLiteral(text).getAddress();
    byte[] there = other.getAddress();
    return here.length == there.length
        && new BigInteger(1, here).xor(new BigInteger(1, there)).bitLength()
            <= here.length * Byte.SIZE - prefix;
  }

  /** The prefix of an IPv4 address, as {@code 255.255.255.0}. */
  public String netmask() {
    long mask = 0xffff_ffffL << (32 - prefix);
    return IntStream.of(24, 16, 8, 0)
        .mapToObj(shift -> Long.toString((mask >> shift) & 0xff))
        .collect(Collectors.joining("."));
  }
}
