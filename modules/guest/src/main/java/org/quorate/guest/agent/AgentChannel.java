package org.quorate.guest.agent;

import java.io.IOException;
import java.time.Duration;
import org.quorate.guest.qmp.QmpClient;
import tools.jackson.databind.JsonNode;

/**
 * The channel to the agent in a guest, as its QEMU sees it: it serves one client, and another one
 * waits without a word, which must not be taken for the agent's silence.
 */
public final class AgentChannel {
  /** The character device of QEMU's command line. */
  public static final String ID = "qga0";

  /** What QEMU writes before the address where no client is connected. */
  private static final String NOBODY = "disconnected:";

  private AgentChannel() {}

  /** Somebody else talks with the agent: it was not asked, and nothing is known of it. */
  public static final class Busy extends IOException {
    private static final long serialVersionUID = 1L;

    public Busy() {
      super("another program talks with the guest agent now");
    }
  }

  /**
   * Whether a client is connected (QEMU QMP Reference, query-chardev).
   *
   * @throws IOException when QEMU does not tell
   */
  public static boolean isTaken(QmpClient qmp, Duration limit)
      throws IOException, InterruptedException {
    for (JsonNode device : qmp.execute("query-chardev", limit)) {
      if (device.path("label").asString("").equals(ID)) {
        return !device.path("filename").asString("").startsWith(NOBODY);
      }
    }
    return false;
  }
}
