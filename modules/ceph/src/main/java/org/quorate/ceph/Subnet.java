package org.quorate.ceph;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/**
 * A network, {@code 10.0.3.0/24}.
 *
 * @param address any address in it
 */
record Subnet(InetAddress address, int bits) {
  private static final Pattern FORM = Pattern.compile("([0-9a-fA-F.:]+)/([0-9]{1,3})");

  static Subnet parse(String text) {
    Matcher m = FORM.matcher(text);
    if (m.matches() && (m.group(1).contains(":") || m.group(1).matches("([0-9]+\\.){3}[0-9]+"))) {
      try {
        InetAddress address = InetAddress.getByName(m.group(1));
        int bits = Integer.parseInt(m.group(2));
        if (bits <= address.getAddress().length * Byte.SIZE) {
          return new Subnet(address, bits);
        }
      } catch (UnknownHostException malformed) {
        // Reported below.
      }
    }
    throw new InvalidInput(
        Message.of(
            "ceph.invalid-network",
            "'{network}' is not a network: use CIDR notation, for example 10.0.3.0/24",
            Quoted.of(text)));
  }

  boolean contains(InetAddress other) {
    return Arrays.equals(prefix(address), prefix(other));
  }

  private byte[] prefix(InetAddress of) {
    byte[] bytes = of.getAddress();
    for (int bit = bits; bit < bytes.length * Byte.SIZE; bit++) {
      bytes[bit / Byte.SIZE] &= (byte) ~(0x80 >> (bit % Byte.SIZE));
    }
    return bytes;
  }
}
