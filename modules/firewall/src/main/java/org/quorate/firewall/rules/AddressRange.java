package org.quorate.firewall.rules;

import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Pattern;

/** Addresses of one family, both ends included. */
public record AddressRange(Address first, Address last) {
  private static final Pattern PREFIX = Pattern.compile("[0-9]{1,3}");

  public AddressRange {
    if (first.family() != last.family() || first.value().compareTo(last.value()) > 0) {
      throw new IllegalArgumentException("not a range: " + first + "-" + last);
    }
  }

  public static AddressRange of(Address address) {
    return new AddressRange(address, address);
  }

  /** The network that contains the address. */
  public static AddressRange network(Address address, int prefix) {
    Family family = address.family();
    BigInteger host = BigInteger.ONE.shiftLeft(family.bits() - prefix).subtract(BigInteger.ONE);
    return new AddressRange(
        new Address(family, address.value().andNot(host)),
        new Address(family, address.value().or(host)));
  }

  /** Reads an address, {@code ADDRESS/PREFIX} or {@code FIRST-LAST}. */
  public static Optional<AddressRange> parse(String text) {
    String[] parts = text.split(text.contains("/") ? "/" : "-", 2);
    Optional<Address> first = Address.parse(parts[0]);
    if (first.isEmpty() || parts.length == 1) {
      return first.map(AddressRange::of);
    }
    Address from = first.get();
    if (text.charAt(parts[0].length()) == '/') {
      return Optional.of(parts[1])
          .filter(PREFIX.asMatchPredicate())
          .map(Integer::parseInt)
          .filter(prefix -> prefix <= from.family().bits())
          .map(prefix -> network(from, prefix));
    }
    return Address.parse(parts[1])
        .filter(to -> to.family() == from.family() && to.value().compareTo(from.value()) >= 0)
        .map(to -> new AddressRange(from, to));
  }

  public Family family() {
    return first.family();
  }

  public BigInteger size() {
    return last.value().subtract(first.value()).add(BigInteger.ONE);
  }

  public boolean contains(Address address) {
    return address.family() == family()
        && address.value().compareTo(first.value()) >= 0
        && address.value().compareTo(last.value()) <= 0;
  }

  /** The shortest text that {@link #parse} and nftables read. */
  @Override
  public String toString() {
    if (first.equals(last)) {
      return first.toString();
    }
    int prefix = family().bits() + 1 - size().bitLength();
    return equals(network(first, prefix)) ? first + "/" + prefix : first + "-" + last;
  }
}
