package org.quorate.ha.profile;

import java.util.List;
import org.quorate.corosync.conf.ConfSettings;

/**
 * The vote and timeout settings of {@code corosync.conf}.
 *
 * @param majorityVotes only nodes vote, and quorum is a majority of them, so a change acknowledged
 *     by a majority is known to every later quorum. This is false with a quorum device, which
 *     stores no data, with {@code two_node}, where each half has quorum, and if fewer votes are
 *     expected than exist
 * @param tokenMs the effective token timeout: {@code token}, plus {@code token_coefficient} for
 *     each node beyond the second (corosync.conf(5))
 */
public record RingFacts(boolean majorityVotes, long tokenMs) {
  private static final int TOKEN_DEFAULT_MS = 3_000;
  private static final int COEFFICIENT_DEFAULT_MS = 650;

  /** Reads the known settings and ignores the rest; it does not validate the file. */
  public static RingFacts of(String corosyncConf) {
    ConfSettings conf = ConfSettings.of(corosyncConf);
    List<ConfSettings> nodes = conf.section("nodelist").sections("node");
    ConfSettings totem = conf.section("totem");
    ConfSettings quorum = conf.section("quorum");
    int votes = nodes.stream().mapToInt(node -> node.number("quorum_votes", 1)).sum();
    boolean majority =
        !quorum.has("device")
            && !quorum.flag("two_node")
            && quorum.number("expected_votes", votes) >= votes;
    long token = totem.number("token", TOKEN_DEFAULT_MS);
    long coefficient = totem.number("token_coefficient", COEFFICIENT_DEFAULT_MS);
    return new RingFacts(majority, token + Math.max(0, nodes.size() - 2) * coefficient);
  }
}
