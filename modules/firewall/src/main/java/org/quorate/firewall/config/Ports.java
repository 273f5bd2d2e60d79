package org.quorate.firewall.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.quorate.firewall.rules.PortRange;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Quoted;

/** Ports by service name or number. */
public final class Ports {
  /** A group's rule is repeated for each use, so its size needs a bound. */
  static final int LIST_MAX = 256;

  private static final NameTable NAMES = new NameTable("services.txt");

  private Ports() {}

  public static OptionalInt number(String text) {
    return Words.number(NAMES.translate(text), 65535);
  }

  /** Reads a list such as {@code ssh,6000:6010}, or throws {@link InvalidInput}. */
  static List<PortRange> list(String text) {
    String[] items = text.split(",", -1);
    if (items.length > LIST_MAX) {
      throw new InvalidInput(
          Message.of(
              "firewall-file.too-many-ports",
              "the list has more than {max} entries: use ranges or several rules",
              LIST_MAX));
    }
    List<PortRange> ranges = new ArrayList<>();
    for (String item : items) {
      int colon = item.indexOf(':');
      int last = number(item.substring(colon + 1)).orElse(-1);
      int first = colon < 0 ? last : number(item.substring(0, colon)).orElse(-1);
      if (first < 0 || last < first) {
        throw new InvalidInput(
            Message.of(
                "firewall-file.port",
                "'{value}' is not a port: use a number up to 65535, a service name, or a range such"
                    + " as 6000:6010",
                Quoted.of(item)));
      }
      ranges.add(new PortRange(first, last));
    }
    return ranges;
  }

  /** The ports in both lists, where an empty list means all; absent if there are none. */
  static Optional<List<PortRange>> common(List<PortRange> some, List<PortRange> others) {
    if (some.isEmpty() || others.isEmpty()) {
      return Optional.of(some.isEmpty() ? others : some);
    }
    List<PortRange> common = new ArrayList<>();
    for (PortRange one : some) {
      for (PortRange other : others) {
        int first = Math.max(one.first(), other.first());
        int last = Math.min(one.last(), other.last());
        if (first <= last) {
          common.add(new PortRange(first, last));
        }
      }
    }
    return common.isEmpty() ? Optional.empty() : Optional.of(common);
  }
}
