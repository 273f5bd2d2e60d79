package org.quorate.firewall.rules;

import java.math.BigInteger;
import java.net.InetAddress;
import java.util.Optional;
import java.util.regex.Pattern;

/** An IP address as an unsigned number. */
public record Address(Family family, BigInteger value) {
  private static final Pattern LITERAL =
      Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}|[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44}");

  public Address {
    if (value.signum() < 0 || value.bitLength() > family.bits()) {
      throw new IllegalArgumentException("not an address: " + value);
    }
  }

  /** From 4 or 16 bytes in network order. */
  public static Address of(byte[] bytes) {
    return new Address(bytes.length == 4 ? Family.IPV4 : Family.IPV6, new BigInteger(1, bytes));
  }

  /** Empty unless the text is a complete literal without a zone. Never resolves a name. */
  public static Optional<Address> parse(String text) {
    if (!LITERAL.matcher(text).matches()) {
      return Optional.empty();
    }
    try {
      Address read = of(InetAddress.ofLiteral(text).getAddress());
      boolean mapped =
          text.contains(":") && read.family == Family.IPV4; // the JDK unwraps ::ffff:0:0/96
      return Optional.of(
          mapped
              ? new Address(Family.IPV6, read.value.or(BigInteger.valueOf(0xffffL << 32)))
              : read);
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  /** The canonical text of RFC 5952. */
  @Override
  public String toString() {
    boolean four = family == Family.IPV4;
    int width = four ? 8 : 16;
    StringBuilder text = new StringBuilder();
    for (int shift = family.bits() - width; shift >= 0; shift -= width) {
      text.append(four ? '.' : ':')
          .append(
              Integer.toString(
                  value.shiftRight(shift).intValue() & ((1 << width) - 1), four ? 10 : 16));
    }
    for (int zeros = 8; !four && zeros >= 2; zeros--) {
      int at = text.indexOf(":0".repeat(zeros));
      if (at >= 0) {
        return text.substring(Math.min(1, at), at)
            + "::"
            + text.substring(Math.min(text.length(), at + 2 * zeros + 1));
      }
    }
    return text.substring(1);
  }
}
