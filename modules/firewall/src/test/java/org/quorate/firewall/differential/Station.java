package org.quorate.firewall.differential;

import java.util.List;
import java.util.stream.Stream;
import org.quorate.firewall.rules.Address;
import org.quorate.firewall.rules.Family;
import org.quorate.firewall.rules.GuestInterface;

/** Who sends and receives. All but the host and the remote machine are ports of the bridge. */
enum Station {
  HOST("host", 0, 0),
  OUTSIDE("eno1", 0, 0),
  VM("tap100i0", 100, 0),
  /** An access port if the bridge is VLAN-aware; the others are trunks. */
  VM_SECOND("tap100i1", 100, 1),
  CONTAINER("veth101i0", 101, 0),
  UNFILTERED("tap102i0", 102, 0),
  /** Behind another interface of the host. */
  REMOTE("eno2", 0, 0);

  final String device;
  final int vmid;
  final int index;

  Station(String device, int vmid, int index) {
    this.device = device;
    this.vmid = vmid;
    this.index = index;
  }

  String mac() {
    return "02:00:00:00:00:%02x".formatted(ordinal() + 1);
  }

  /** The address at which the host reaches it. */
  Address address(Family family) {
    return Network.address(family, this == REMOTE ? Network.REMOTE : 0, ordinal() + 1);
  }

  GuestInterface guestInterface() {
    return new GuestInterface(
        index,
        device,
        mac(),
        this == CONTAINER ? Stream.of(Family.values()).map(this::address).toList() : List.of(),
        this == VM_SECOND ? Network.VLAN_INTERFACE : Network.BRIDGE);
  }
}
