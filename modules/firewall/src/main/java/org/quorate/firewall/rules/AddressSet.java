package org.quorate.firewall.rules;

import java.util.List;

/**
 * Addresses of either family. Of the ranges that contain an address, the smallest decides, as in
 * ipset(8); at equal size, an excluded one does. An empty set matches nothing.
 */
public record AddressSet(List<AddressRange> included, List<AddressRange> excluded) {
  public static final AddressSet EMPTY = of(List.of());

  public AddressSet {
    included = List.copyOf(included);
    excluded = List.copyOf(excluded);
  }

  public static AddressSet of(List<AddressRange> ranges) {
    return new AddressSet(ranges, List.of());
  }
}
