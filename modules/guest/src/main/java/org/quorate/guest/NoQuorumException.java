package org.quorate.guest;

import java.io.IOException;
import org.quorate.model.GuestType;
import org.quorate.model.VmId;

/**
 * A configuration change was refused for lack of quorum. Unlike after other failures, it was
 * certainly not applied.
 */
public final class NoQuorumException extends IOException {
  private static final long serialVersionUID = 1L;

  public NoQuorumException(GuestType type, VmId vmid, Throwable cause) {
    super(
        "configuration of "
            + type.label(vmid)
            + " cannot be written: the cluster has no quorum (see 'pvecm status')",
        cause);
  }
}
