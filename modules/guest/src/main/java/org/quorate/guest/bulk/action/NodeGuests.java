package org.quorate.guest.bulk.action;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.GuestDriver;
import org.quorate.model.VmId;

/** This node's guests of all types, which share one range of IDs and one start order. */
record NodeGuests(List<GuestDriver> drivers) {
  /** Those whose configuration is on this node. */
  SortedMap<VmId, BulkGuest> local() throws IOException {
    SortedMap<VmId, BulkGuest> all = new TreeMap<>();
    for (GuestDriver driver : drivers) {
      driver.local().forEach(vmid -> all.put(vmid, new BulkGuest(driver, vmid)));
    }
    return all;
  }

  /** Those that run here, wherever their configuration is; needs no /etc/pve. */
  SortedMap<VmId, BulkGuest> running() throws IOException {
    SortedMap<VmId, BulkGuest> all = new TreeMap<>();
    for (GuestDriver driver : drivers) {
      driver.runningHere().forEach(vmid -> all.put(vmid, new BulkGuest(driver, vmid)));
    }
    return all;
  }

  /** A guest that the list lacks gets the first driver, whose errors say where it is. */
  BulkGuest of(VmId vmid, Map<VmId, BulkGuest> listed) {
    return listed.getOrDefault(vmid, new BulkGuest(drivers.getFirst(), vmid));
  }
}
