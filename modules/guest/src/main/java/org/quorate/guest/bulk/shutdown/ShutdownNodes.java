package org.quorate.guest.bulk.shutdown;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/** The nodes in a cluster shutdown. An {@link IOException} means that a request failed. */
public interface ShutdownNodes {
  /** How long a pause of HA lasts unless it is renewed. */
  Duration pauseDuration();

  /**
   * Pauses HA on the node, or renews the pause.
   *
   * @throws Refused if the user lacks the privilege on that node
   */
  void pauseHa(NodeName node) throws IOException;

  void resumeHa(NodeName node) throws IOException;

  /** Returns when the node has shut down these guests; failures are written to the log. */
  void shutDownGuests(NodeName node, List<VmId> guests, Progress log) throws InterruptedException;

  void powerOff(NodeName node) throws IOException;
}
