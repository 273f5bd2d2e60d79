package org.quorate.ha.loss;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.net.Cidr;

/** A node's bridges and its interfaces with an address, which it publishes as JSON. */
public record NodeInterfaces(List<Interface> interfaces) {
  public static final String KEY = "quorate-interfaces";

  /**
   * One of them.
   *
   * @param devices the interfaces and bonds that carry its traffic; empty = none, or unknown
   * @param routes the IPv4 networks that are routed through it
   * @param links the Corosync links that use it
   */
  public record Interface(
      String name,
      boolean bridge,
      Set<String> devices,
      List<Cidr> addresses,
      List<Cidr> routes,
      Set<Integer> links) {
    public Interface {
      Objects.requireNonNull(name);
      devices = Set.copyOf(devices);
      addresses = validated(addresses);
      routes = validated(routes);
      links = Set.copyOf(links);
    }

    private static List<Cidr> validated(List<Cidr> all) {
      return all.stream().map(one -> Cidr.parse(one.toString())).toList();
    }

    boolean isIn(Cidr network) {
      return addresses.stream().anyMatch(own -> network.isInSameNetwork(own.text()));
    }

    public boolean has(String address) {
      return addresses.stream()
          .anyMatch(own ->
              new Cidr(own.text(), own.text().contains(":") ? 128 : 32).isInSameNetwork(address));
    }

    /** The length of the longest prefix that contains the address; -1 = none does. */
    private int match(String address) {
      return Stream.concat(addresses.stream(), routes.stream())
          .filter(network -> network.isInSameNetwork(address))
          .mapToInt(Cidr::prefix)
          .max()
          .orElse(-1);
    }
  }

  public NodeInterfaces {
    interfaces = List.copyOf(interfaces);
  }

  /** The interface through which the node reaches an address; empty for a host name. */
  public Optional<Interface> towards(String address) {
    return interfaces.stream()
        .filter(one -> one.match(address) >= 0)
        .max(Comparator.comparingInt(one -> one.match(address)));
  }

  /** These interfaces, and those that have no other devices than theirs. */
  Set<Interface> failingWith(Predicate<Interface> lost) {
    Set<String> devices = new HashSet<>();
    interfaces.stream().filter(lost).forEach(one -> devices.addAll(one.devices()));
    return interfaces.stream()
        .filter(lost.or(one -> !one.devices().isEmpty() && devices.containsAll(one.devices())))
        .collect(Collectors.toSet());
  }
}
