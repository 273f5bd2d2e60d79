package org.quorate.guest;

import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.model.io.ExplainedIOException;

/**
 * A configuration change was refused for lack of quorum. Unlike after other failures, it was
 * certainly not applied.
 */
public final class NoQuorumException extends ExplainedIOException {
  private static final long serialVersionUID = 1L;

  public NoQuorumException(GuestType type, VmId vmid, Throwable cause) {
    super(
        Message.of(
            "guest.write-without-quorum",
            "configuration of {guest} cannot be written: the cluster has no quorum (see 'pvecm status')",
            type.label(vmid)),
        cause);
  }
}
