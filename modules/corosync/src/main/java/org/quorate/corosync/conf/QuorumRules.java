package org.quorate.corosync.conf;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.NodeName;

/**
 * Who keeps quorum when nodes are lost together: votequorum(5), corosync-qdevice(8). {@code
 * wait_for_all} is not looked at: it matters when nodes boot.
 *
 * @param expectedVotes as configured; 0 = those of all nodes and the device
 * @param twoNode each of two nodes may go on alone
 * @param lastManStanding nodes that are gone count no more when the next ones go
 * @param tieBreaker which half goes on; empty = neither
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
   * The half with this node goes on.
   *
   * @param preferred the nodes that decide, the first that was there before the loss alone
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
   * A quorum device, which sides with those that are left.
   *
   * @param fromHalf it does so only with half of the nodes or more (algorithm ffsplit)
   * @param voting false while it is offline or unreachable: its votes are expected and missing
   */
  public record Device(int votes, boolean fromHalf, boolean voting) {
    /** One that works. */
    public Device(int votes, boolean fromHalf) {
      this(votes, fromHalf, true);
    }
  }

  /** The same, where the device gives its votes or does not. */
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
   * A count.
   *
   * @param votes that are there
   * @param quorum that are needed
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
   * Counts the votes of those that are left.
   *
   * @param votes of all nodes
   * @param before the nodes that are there now
   * @param left those of them that stay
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
