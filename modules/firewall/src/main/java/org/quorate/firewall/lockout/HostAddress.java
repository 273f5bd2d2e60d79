package org.quorate.firewall.lockout;

import java.io.IOException;
import java.net.NetworkInterface;
import java.util.List;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.AddressRange;

/** An address of one of this host's interfaces. */
public record HostAddress(String device, Address address, int prefix) {
  private static final String LOOPBACK = "lo";

  /** Lists the host's addresses. */
  @FunctionalInterface
  public interface Source {
    List<HostAddress> read() throws IOException;
  }

  boolean isLoopback() {
    return device.equals(LOOPBACK);
  }

  public static List<HostAddress> ofThisHost() throws IOException {
    return NetworkInterface.networkInterfaces()
        .flatMap(device ->
            device.getInterfaceAddresses().stream()
                .map(one ->
                    new HostAddress(
                        device.getName(),
                        Address.of(one.getAddress().getAddress()),
                        one.getNetworkPrefixLength())))
        .toList();
  }

  /**
   * The interfaces on which a peer's packets for one of the addresses may arrive, since a socket
   * does not tell: the one with that address, then those in the peer's network. Empty if the host
   * does not have the address.
   */
  public static List<String> arrivals(List<HostAddress> all, Address peer, Address own) {
    List<HostAddress> holders = all.stream().filter(one -> one.address.equals(own)).toList();
    if (holders.isEmpty()) {
      return List.of();
    }
    if (all.stream()
        .anyMatch(one ->
            one.address.equals(peer) || (one.device.equals(LOOPBACK) && one.reaches(peer)))) {
      return List.of(LOOPBACK);
    }
    if (holders.stream().anyMatch(one -> one.reaches(peer))) {
      return outward(holders.stream());
    }
    List<String> likely =
        outward(Stream.concat(holders.stream(), all.stream().filter(one -> one.reaches(peer))));
    // A routed address on the loopback interface is reached through any other.
    return likely.isEmpty() ? outward(all.stream()) : likely;
  }

  /** Whether the peer is in the network of this address. */
  public boolean reaches(Address peer) {
    return AddressRange.network(address, prefix).contains(peer);
  }

  private static List<String> outward(Stream<HostAddress> addresses) {
    return addresses
        .map(HostAddress::device)
        .filter(name -> !name.equals(LOOPBACK))
        .distinct()
        .toList();
  }
}
