package org.quorate.corosync.conf;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.NodeName;

/**
 * The rules that determine quorum when nodes fail together: votequorum(5), corosync-qdevice(8).
 * {@code wait_for_all} is ignored, since it matters only when nodes boot.
 *
 * @param expectedVotes as configured; 0 = the votes of all nodes and the device
 * @param twoNode each of two nodes keeps quorum alone
 * @param lastManStanding nodes that have left no longer count when the next ones leave
 * @param tieBreaker which half keeps quorum; empty = neither
 * @param device a quorum device; empty = none
 */
public record QuorumRules(
    int expectedVotes,
    boolean twoNode,
    boolean lastManStanding,
    Optional<TieBreaker> tieBreaker,
    Optional<Device> device) {

  /** More than half of all nodes' votes. */
  public static final QuorumRules MAJORITY =
      new QuorumRules(0, false, false, Optional.empty(), Optional.empty());

  /**
   * The half with this node keeps quorum.
   *
   * @param preferred the deciding nodes; only the first that was a member before the failure counts
   */
  public record TieBreaker(List<NodeName> preferred) {
    public TieBreaker {
      preferred = List.copyOf(preferred);
    }

    boolean sidesWith(Set<NodeName> before, Set<NodeName> left) {
      return preferred.stream()
          .filter(before::contains)
          .findFirst()
          .filter(left::contains)
          .isPresent();
    }
  }

  /**
   * A quorum device, which votes for the remaining nodes.
   *
   * @param fromHalf it does so only for half of the nodes or more (algorithm ffsplit)
   * @param voting false while it is offline or unreachable: its votes are expected but missing
   */
  public record Device(int votes, boolean fromHalf, boolean voting) {
    /** A device that is voting. */
    public Device(int votes, boolean fromHalf) {
      this(votes, fromHalf, true);
    }
  }

  /** Returns a copy in which the device does or does not vote. */
  public QuorumRules withDeviceVoting(boolean voting) {
    return new QuorumRules(
        expectedVotes,
        twoNode,
        lastManStanding,
        tieBreaker,
        device.map(one -> new Device(one.votes(), one.fromHalf(), voting)));
  }

  /** Whether there is a device, and its votes are missing. */
  public boolean deviceIsAway() {
    return device.filter(one -> !one.voting()).isPresent();
  }

  /**
   * A vote count.
   *
   * @param votes present
   * @param quorum the votes required
   */
  public record Count(int votes, int quorum) {
    public boolean isQuorate() {
      return votes >= quorum;
    }
  }

  /**
   * Reads the section {@code quorum}.
   *
   * @param votes of each node
   * @param ids of each node
   */
  static QuorumRules of(
      ConfSettings quorum, Map<NodeName, Integer> votes, Map<NodeName, Integer> ids) {
    Optional<TieBreaker> tieBreaker =
        quorum.flag("auto_tie_breaker")
            ? Optional.of(tieBreaker(quorum.get("auto_tie_breaker_node").orElse("lowest"), ids))
            : Optional.empty();
    boolean lastManStanding =
        quorum.flag("last_man_standing") && votes.values().stream().allMatch(one -> one == 1);
    boolean withoutDevice =
        !quorum.has("device")
            || quorum.flag("auto_tie_breaker")
            || quorum.flag("last_man_standing");
    return new QuorumRules(
        quorum.number("expected_votes", 0),
        quorum.flag("two_node"),
        lastManStanding,
        tieBreaker,
        withoutDevice
            ? Optional.empty()
            : Optional.of(device(quorum.section("device"), sum(votes, votes.keySet()))));
  }

  private static Device device(ConfSettings device, int nodesVotes) {
    String algorithm = device.section("net").get("algorithm").orElse("ffsplit");
    return new Device(
        device.number("votes", Math.max(0, nodesVotes - 1)), algorithm.equals("ffsplit"));
  }

  private static TieBreaker tieBreaker(String which, Map<NodeName, Integer> ids) {
    List<NodeName> byId =
        ids.entrySet().stream()
            .sorted(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .toList();
    return new TieBreaker(
        switch (which) {
          case "lowest" -> byId;
          case "highest" -> byId.reversed();
          default ->
              Arrays.stream(which.split("\\s+", -1))
                  .flatMap(
                      id -> byId.stream().filter(node -> id.equals(String.valueOf(ids.get(node)))))
                  .toList();
        });
  }

  /**
   * Counts the votes of the remaining nodes.
   *
   * @param votes of all nodes
   * @param before the current members
   * @param left those of them that remain
   */
  public Count count(Map<NodeName, Integer> votes, Set<NodeName> before, Set<NodeName> left) {
    int ofDevice = device.map(Device::votes).orElse(0);
    int all = sum(votes, votes.keySet()) + ofDevice;
    int there = sum(votes, before) + ofDevice;
    int expected =
        lastManStanding ? there : Math.max(expectedVotes == 0 ? all : expectedVotes, there);
    boolean sides =
        !left.isEmpty()
            && !deviceIsAway()
            && device.filter(one -> !one.fromHalf() || 2 * left.size() >= votes.size()).isPresent();
    int counted = sum(votes, left) + (sides ? ofDevice : 0);
    boolean half =
        2 * counted == expected
            && tieBreaker.filter(tie -> tie.sidesWith(before, left)).isPresent();
    boolean either = twoNode && votes.size() == 2 && device.isEmpty();
    return new Count(counted, either ? 1 : expected / 2 + (half ? 0 : 1));
  }

  private static int sum(Map<NodeName, Integer> votes, Set<NodeName> nodes) {
    return nodes.stream().mapToInt(node -> votes.getOrDefault(node, 0)).sum();
  }
}
