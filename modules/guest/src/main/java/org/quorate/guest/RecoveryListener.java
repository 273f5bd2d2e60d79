package org.quorate.guest;

import org.quorate.model.VmId;

/** Hears what a daemon that begins finds of the work of the one before, and what it undoes. */
@FunctionalInterface
public interface RecoveryListener {
  /**
   * @param what a clause about the guest: "scsi0 stays where it was: its move is given up"
   */
  void found(VmId vmid, String what);
}
