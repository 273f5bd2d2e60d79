package org.quorate.corosync.status;

import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.corosync.cmap.CmapNode;

/**
 * Checks whether Corosync's token timeout suits the latency between the nodes. The token visits
 * every node in turn. A late token is retransmitted after a fraction of the timeout, and a node is
 * declared lost when the whole timeout expires (corosync.conf(5)). An unnecessarily long timeout
 * only delays failure detection.
 *
 * @param latencyMs the round-trip time to the farthest node
 * @param runtimeMs the effective timeout, including the per-node increment
 * @param grownMs the per-node increment's share of it
 */
public record TokenAdvice(double latencyMs, long runtimeMs, long grownMs) {
  /** Nodes with less latency are on one local network and need no advice. */
  private static final double NEAR_MS = 1;

  /** Corosync retransmits a token four times within the timeout. */
  private static final double RESENDS = 4.2;

  /** The token's rotation time as a multiple of the round-trip time, while all nodes write. */
  private static final double BUSY = 5;

  /** A safety factor, so that a token that is still late is not retransmitted. */
  private static final double MARGIN = 2;

  private static final long STEP_MS = 100;
  private static final long COEFFICIENT_DEFAULT_MS = 650;

  /** As this node measures it. */
  public static String ofThisNode() {
    try (Cmap cmap = Cmap.connect();
        Cmap statistics = Cmap.connectToStatistics()) {
      double farthest = 0;
      int nodes = 0;
      for (CmapNode node : cmap.nodes()) {
        nodes++;
        for (int link : node.links().keySet()) {
          OptionalDouble latency = statistics.latencyMs(node.nodeId(), link);
          farthest = Math.max(farthest, latency.orElse(0));
        }
      }
      long coefficient = cmap.number("totem.token_coefficient").orElse(COEFFICIENT_DEFAULT_MS);
      long grown = coefficient * Math.max(0, nodes - 2);
      return new TokenAdvice(farthest, cmap.runtimeTokenMillis(), grown).text();
    } catch (CorosyncUnavailable away) {
      return "";
    }
  }

  /**
   * The minimum recommended value of 'token' in corosync.conf; empty if the current value suffices.
   */
  Optional<Long> longer() {
    double needed = RESENDS * MARGIN * BUSY * latencyMs;
    return needed <= runtimeMs
        ? Optional.empty()
        : Optional.of((long) Math.ceil((needed - grownMs) / STEP_MS) * STEP_MS);
  }

  /** A section of {@code pvecm status}; empty for nodes on one local network. */
  String text() {
    if (latencyMs < NEAR_MS || runtimeMs == 0) {
      return "";
    }
    String advice =
        longer()
            .map(token ->
                "too short for this latency: set 'token: "
                    + token
                    + "' in the totem section of /etc/pve/corosync.conf, and increment its config_version")
            .orElse("sufficient for this latency");
    return String.format(
        Locale.ROOT,
        "\nLatency\n-------\nFarthest node:    %.1f ms round trip\nToken timeout:    %d ms, %s\n",
        latencyMs,
        runtimeMs,
        advice);
  }
}
