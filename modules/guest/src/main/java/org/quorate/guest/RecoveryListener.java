package org.quorate.guest;

import org.quorate.model.VmId;

/**
 * Receives the unfinished work of the previous daemon that is found at startup, and what is rolled
 * back.
 */
@FunctionalInterface
public interface RecoveryListener {
  /**
   * @param what a clause about the guest: "scsi0 stays where it was: its move is given up"
   */
  void found(VmId vmid, String what);
}
