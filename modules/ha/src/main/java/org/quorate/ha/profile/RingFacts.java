package org.quorate.ha.profile;

import java.util.List;
import org.quorate.corosync.conf.ConfSettings;

/**
 * The vote and timeout settings of {@code corosync.conf}.
 *
 * @param voting who decides about quorum
 * @param tokenMs the effective token timeout: {@code token}, plus {@code token_coefficient} for
 *     each node beyond the second (corosync.conf(5))
 * @param deviceWaitMs how long the survivors of a failure may wait for the quorum device's vote; 0
 *     without a device
 */
public record RingFacts(Voting voting, long tokenMs, long deviceWaitMs) {
  /** Whether two partitions can both have their changes acknowledged. */
  public enum Voting {
    /** Only nodes vote, and quorum is a majority of them: no. */
    MAJORITY,
    /** A device withdraws its vote from one partition before it gives it to another: no. */
    FFSPLIT,
    /**
     * Possibly: with {@code two_node}, with fewer expected votes than exist, and with a device that
     * withdraws nothing first ({@code lms}).
     */
    OTHER
  }

  private static final int TOKEN_DEFAULT_MS = 3_000;
  private static final int COEFFICIENT_DEFAULT_MS = 650;

  /** The defaults and limits of corosync-qdevice(8). */
  private static final int DEVICE_TIMEOUT_DEFAULT_MS = 10_000;

  private static final int DEVICE_SYNC_DEFAULT_MS = 30_000;
  private static final long HEARTBEAT_MIN_MS = 1_000;
  private static final long HEARTBEAT_MAX_MS = 120_000;

  /** Reads the known settings and ignores the rest; it does not validate the file. */
  public static RingFacts of(String corosyncConf) {
    ConfSettings conf = ConfSettings.of(corosyncConf);
    List<ConfSettings> nodes = conf.section("nodelist").sections("node");
    ConfSettings totem = conf.section("totem");
    ConfSettings quorum = conf.section("quorum");
    int votes = nodes.stream().mapToInt(node -> node.number("quorum_votes", 1)).sum();
    long token = totem.number("token", TOKEN_DEFAULT_MS);
    long coefficient = totem.number("token_coefficient", COEFFICIENT_DEFAULT_MS);
    return new RingFacts(
        voting(quorum, votes),
        token + Math.max(0, nodes.size() - 2) * coefficient,
        quorum.has("device") ? deviceWaitMs(quorum.section("device"), nodes.size()) : 0);
  }

  private static Voting voting(ConfSettings quorum, int votes) {
    if (quorum.flag("two_node") || quorum.number("expected_votes", votes) < votes) {
      return Voting.OTHER;
    }
    if (!quorum.has("device")) {
      return Voting.MAJORITY;
    }
    ConfSettings device = quorum.section("device");
    boolean ffsplit =
        device.get("model").filter("net"::equals).isPresent()
            && device.section("net").get("algorithm").orElse("ffsplit").equals("ffsplit")
            && !quorum.flag("auto_tie_breaker")
            && !quorum.flag("last_man_standing");
    return ffsplit ? Voting.FFSPLIT : Voting.OTHER;
  }

  /**
   * qnetd waits for a silent node for one and a half heartbeats (corosync-qnetd(8)), each of which
   * is 0.8 times the device's timeout. Heuristics run before the vote is requested.
   *
   * <p>More than two nodes can keep quorum if the device fails together with one of them. They wait
   * until they notice that, which takes up to two heartbeats.
   */
  private static long deviceWaitMs(ConfSettings device, int nodes) {
    long timeoutMs = device.number("timeout", DEVICE_TIMEOUT_DEFAULT_MS);
    long heartbeatMs = Math.clamp(timeoutMs * 8 / 10, HEARTBEAT_MIN_MS, HEARTBEAT_MAX_MS);
    ConfSettings heuristics = device.section("heuristics");
    long heuristicsMs =
        heuristics.get("mode").orElse("off").equals("off")
            ? 0
            : heuristics.number(
                "sync_timeout", device.number("sync_timeout", DEVICE_SYNC_DEFAULT_MS) / 2);
    return (nodes > 2 ? heartbeatMs * 2 : heartbeatMs * 3 / 2) + heuristicsMs;
  }
}
