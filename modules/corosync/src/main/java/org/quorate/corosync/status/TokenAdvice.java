package org.quorate.corosync.status;

import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;
import org.quorate.corosync.CorosyncUnavailable;
import org.quorate.corosync.cmap.Cmap;
import org.quorate.corosync.cmap.CmapNode;

/**
 * Whether Corosync's token timeout suits the distance between the nodes. The token visits every
 * node in turn; one that is late is sent again after a fraction of the timeout, and when it stays
 * away for all of it, a node is taken for lost (corosync.conf(5)). A timeout that is longer than
 * needed only delays the news of a loss.
 *
 * @param latencyMs how long a message to the farthest node and back takes
 * @param runtimeMs the timeout in force, with what it grows by for each node
 * @param grownMs how much of it that growth is
 */
public record TokenAdvice(double latencyMs, long runtimeMs, long grownMs) {
  /** Nearer nodes are in one room: nothing is to be said. */
  private static final double NEAR_MS = 1;

  /** Corosync sends a token again four times within the timeout. */
  private static final double RESENDS = 4.2;

  /** How much longer than the way there and back the token is under way while all nodes write. */
  private static final double BUSY = 5;

  /** So that one that is late all the same is not sent twice. */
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

  /** What 'token' in corosync.conf should be at least; empty when it is enough. */
  Optional<Long> longer() {
    double needed = RESENDS * MARGIN * BUSY * latencyMs;
    return needed <= runtimeMs
        ? Optional.empty()
        : Optional.of((long) Math.ceil((needed - grownMs) / STEP_MS) * STEP_MS);
  }

  /** A section of {@code pvecm status}; empty for nodes in one room. */
  String text() {
    if (latencyMs < NEAR_MS || runtimeMs == 0) {
      return "";
    }
    String advice =
        longer()
            .map(
                token ->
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
