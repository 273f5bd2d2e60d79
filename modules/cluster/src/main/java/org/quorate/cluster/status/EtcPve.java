package org.quorate.cluster.status;

import java.io.IOException;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;

/** The error for an unreadable /etc/pve. */
public final class EtcPve {
  private EtcPve() {}

  /** The mount is dead or absent, as while quorate-clusterfs restarts: a client may try again. */
  public static Refused unavailable(IOException cause) {
    return new Refused(
        Message.of(
            "clusterfs.unreadable",
            "cannot read /etc/pve ({cause}): quorate-clusterfs is starting or stopped; try again or see 'systemctl status quorate-clusterfs'",
            ErrorText.message(cause)),
        cause);
  }
}
