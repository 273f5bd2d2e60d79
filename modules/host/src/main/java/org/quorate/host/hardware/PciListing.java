package org.quorate.host.hardware;

/** A row of the list of PCI devices, with or without details. */
public sealed interface PciListing permits HostPciDevice, PciListing.HostPciAddress {
  record HostPciAddress(String id) implements PciListing {}
}
