package org.quorate.ha.profile;

import java.util.List;
import org.quorate.corosync.conf.ConfSettings;

/**
 * What {@code corosync.conf} says about votes and times.
 *
 * @param majorityVotes only nodes vote, and quorum is a majority of them: a change that a majority
 *     acknowledged is known to every later quorum. Not so beside a quorum device, which keeps no
 *     data, with {@code two_node}, where each half has quorum, or where fewer votes are expected
 *     than there are
 * @param tokenMs the token time-out in force: {@code token}, and {@code token_coefficient} for each
 *     node beyond the second (corosync.conf(5))
 */
public record RingFacts(boolean majorityVotes, long tokenMs) {
  private static final int TOKEN_DEFAULT_MS = 3_000;
  private static final int COEFFICIENT_DEFAULT_MS = 650;

  /** Reads what it knows and leaves the rest alone; it is not the judge of that file. */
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
