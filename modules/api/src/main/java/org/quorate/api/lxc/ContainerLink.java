package org.quorate.api.lxc;

import java.util.List;
import java.util.Optional;
import org.quorate.container.access.ContainerInterfaces;

/**
 * A network interface in a running container; {@code inet} and {@code inet6} are its first
 * addresses in CIDR notation.
 */
record ContainerLink(
    String name,
    String hwaddr,
    String hardwareAddress,
    Optional<String> inet,
    Optional<String> inet6,
    List<ContainerAddress> ipAddresses) {
  record ContainerAddress(String ipAddress, String ipAddressType, int prefix) {}

  static ContainerLink of(ContainerInterfaces.Interface link) {
    List<ContainerAddress> addresses =
        link.addresses().stream()
            .map(one ->
                new ContainerAddress(one.address(), one.ipv6() ? "inet6" : "inet", one.prefix()))
            .toList();
    return new ContainerLink(
        link.name(),
        link.mac(),
        link.mac(),
        first(addresses, "inet"),
        first(addresses, "inet6"),
        addresses);
  }

  private static Optional<String> first(List<ContainerAddress> addresses, String family) {
    return addresses.stream()
        .filter(one -> one.ipAddressType().equals(family))
        .findFirst()
        .map(one -> one.ipAddress() + "/" + one.prefix());
  }
}
