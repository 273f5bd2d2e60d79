package org.quorate.guest.bulk.action;

import org.quorate.guest.GuestDriver;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;

/** A guest with the driver of its type. */
record BulkGuest(GuestDriver driver, VmId vmid) {
  ServiceId service() {
    return driver.type().service(vmid);
  }

  /** Its name in messages: {@code VM 100} or {@code CT 100}. */
  String label() {
    return driver.type().label(vmid);
  }
}
