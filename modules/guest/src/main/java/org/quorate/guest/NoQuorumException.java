package org.quorate.guest;

import java.io.IOException;
import org.quorate.model.VmId;

/**
 * A change of a guest's configuration was refused: unlike after other failures, it was not made.
 */
public final class NoQuorumException extends IOException {
  private static final long serialVersionUID = 1L;

  public NoQuorumException(VmId vmid, Throwable cause) {
    super(
        "configuration of VM "
            + vmid
            + " cannot be written: the cluster has no quorum (see 'pvecm status')",
        cause);
  }
}
