package org.quorate.firewall.node;

import java.net.NetworkInterface;
import java.net.SocketException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;
import org.quorate.firewall.rules.AddressSet;

/** Finds the network of a node's address among those of this host. Thread-safe. */
public final class NodeNetworks {
  /** Listing the interfaces is slow with many guests, and a prefix rarely changes alone. */
  private static final Duration LIFETIME = Duration.ofMinutes(1);

  private record Found(AddressRange network, long atNs) {}

  private final Map<Address, Found> found = new ConcurrentHashMap<>();

  /** Empty if it is in none of this host's networks, as during a restart of the network. */
  public Optional<AddressSet> of(Address address) {
    Found known = found.get(address);
    if (known == null || System.nanoTime() - known.atNs() >= LIFETIME.toNanos()) {
      try {
        Optional<AddressRange> network = search(address);
        if (network.isEmpty()) {
          return Optional.empty();
        }
        known = new Found(network.get(), System.nanoTime());
      } catch (SocketException unknown) {
        return Optional.empty();
      }
      found.put(address, known);
    }
    return Optional.of(AddressSet.of(List.of(known.network())));
  }

  /** The smallest network, but the address alone only if there is no other. */
  private static Optional<AddressRange> search(Address address) throws SocketException {
    return NetworkInterface.networkInterfaces()
        .flatMap(device -> device.getInterfaceAddresses().stream())
        .filter(own -> own.getNetworkPrefixLength() > 0)
        .map(own ->
            AddressRange.network(
                Address.of(own.getAddress().getAddress()), own.getNetworkPrefixLength()))
        .filter(network -> network.contains(address))
        .min(
            Comparator.<AddressRange, Boolean>comparing(AddressRange.of(address)::equals)
                .thenComparing(AddressRange::size));
  }
}
