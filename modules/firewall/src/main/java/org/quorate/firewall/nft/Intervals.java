package org.quorate.firewall.nft;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.PortRange;

/** Makes ranges sorted and disjoint: a set of nftables has neither overlaps nor exceptions. */
final class Intervals {
  private record Entry(BigInteger first, BigInteger end, BigInteger size, boolean included) {
    Entry(AddressRange range, boolean included) {
      this(range.first().value(), range.last().value().add(BigInteger.ONE), range.size(), included);
    }
  }

  private Intervals() {}

  static List<AddressRange> of(AddressSet set, Family family) {
    if (set.included().size() == 1 && set.excluded().isEmpty()) {
      return set.included().getFirst().family() == family ? set.included() : List.of();
    }
    PriorityQueue<Entry> ahead = new PriorityQueue<>(Comparator.comparing(Entry::first));
    set.included().stream()
        .filter(range -> range.family() == family)
        .forEach(range -> ahead.add(new Entry(range, true)));
    set.excluded().stream()
        .filter(range -> range.family() == family)
        .forEach(range -> ahead.add(new Entry(range, false)));
    List<BigInteger> borders =
        ahead.stream().flatMap(entry -> Stream.of(entry.first(), entry.end())).sorted().toList();
    PriorityQueue<Entry> open =
        new PriorityQueue<>(Comparator.comparing(Entry::size).thenComparing(Entry::included));
    List<AddressRange> ranges = new ArrayList<>();
    Address first = null;
    for (BigInteger border : borders) {
      while (!ahead.isEmpty() && ahead.element().first().equals(border)) {
        open.add(ahead.remove());
      }
      while (!open.isEmpty() && open.element().end().compareTo(border) <= 0) {
        open.remove();
      }
      boolean included = !open.isEmpty() && open.element().included();
      if (included && first == null) {
        first = new Address(family, border);
      } else if (!included && first != null) {
        ranges.add(new AddressRange(first, new Address(family, border.subtract(BigInteger.ONE))));
        first = null;
      }
    }
    return ranges;
  }

  static List<PortRange> of(List<PortRange> ports) {
    if (ports.size() < 2) {
      return ports;
    }
    List<PortRange> ranges = new ArrayList<>();
    for (PortRange next :
        ports.stream().sorted(Comparator.comparingInt(PortRange::first)).toList()) {
      if (ranges.isEmpty() || ranges.getLast().last() + 1 < next.first()) {
        ranges.add(next);
      } else {
        PortRange last = ranges.removeLast();
        ranges.add(new PortRange(last.first(), Math.max(last.last(), next.last())));
      }
    }
    return ranges;
  }
}
