package org.quorate.lab.supervisor;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.lab.heartbeat.BootBeats;
import org.quorate.lab.plan.Pdu;

/**
 * The supervisor's response.
 *
 * @param error the reason for a failure, one sentence; null on success
 * @param atMs the host's clock at completion, milliseconds since 1970
 * @param nodes the status of the nodes
 * @param beats the heartbeats received
 */
public record Reply(
    @Nullable String error, long atMs, List<NodeStatus> nodes, List<BootBeats> beats) {
  /**
   * The status of a node.
   *
   * @param name its name
   * @param pid the host's PID of its init process; 0 when it is off
   * @param watchdogArmed whether it will be reset when it stops feeding
   * @param bmc whether its BMC runs
   * @param crashed whether it has power although nothing runs
   * @param outletsOn the PDUs whose outlet for it is on
   */
  public record NodeStatus(
      String name,
      long pid,
      boolean watchdogArmed,
      boolean bmc,
      boolean crashed,
      List<Pdu> outletsOn) {
    /** Whether it runs. */
    public boolean on() {
      return pid != 0;
    }
  }
}
