package org.quorate.guest;

import java.util.function.Consumer;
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

  /** As {@link #found}, for a fault that needs an administrator even if no task was interrupted. */
  default void fault(VmId vmid, String what) {
    found(vmid, what);
  }

  /** As {@link #fault}, for something that may need no action. */
  default void warning(VmId vmid, String what) {
    found(vmid, what);
  }

  /** This listener, with warnings and faults also written to the cluster log. */
  default RecoveryListener logging(Consumer<String> warnings, Consumer<String> errors) {
    RecoveryListener tasks = this;
    return new RecoveryListener() {
      @Override
      public void found(VmId vmid, String what) {
        tasks.found(vmid, what);
      }

      @Override
      public void fault(VmId vmid, String what) {
        tasks.fault(vmid, what);
        errors.accept("VM " + vmid + ": " + what);
      }

      @Override
      public void warning(VmId vmid, String what) {
        tasks.warning(vmid, what);
        warnings.accept("VM " + vmid + ": " + what);
      }
    };
  }
}
