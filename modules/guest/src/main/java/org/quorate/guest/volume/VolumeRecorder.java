package org.quorate.guest.volume;

import java.io.IOException;
import org.quorate.storage.NameClaim;
import org.quorate.storage.Volume;

/** Records each new volume of an operation before it exists. */
@FunctionalInterface
public interface VolumeRecorder {
  /** Passes the claim to the storage's method that creates one volume. */
  @FunctionalInterface
  interface Creation {
    Volume run(NameClaim claim) throws IOException, InterruptedException;
  }

  /**
   * Runs the creation. A volume whose name it does not claim existed before, and is not recorded.
   */
  Volume create(Creation creation) throws IOException, InterruptedException;
}
