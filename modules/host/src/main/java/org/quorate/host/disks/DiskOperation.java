package org.quorate.host.disks;

import java.io.IOException;
import org.quorate.model.Progress;

/**
 * A change of local disks whose preconditions hold. Nothing has been changed yet.
 *
 * @param type the task type, such as {@code lvmcreate}
 * @param subject the disk, volume group or pool
 */
public record DiskOperation(String type, String subject, Steps steps) {
  /** Makes the change. */
  @FunctionalInterface
  public interface Steps {
    void run(Progress log) throws IOException, InterruptedException;
  }
}
