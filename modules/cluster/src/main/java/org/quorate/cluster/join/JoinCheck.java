package org.quorate.cluster.join;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.quorate.cluster.clock.ClockOffset;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.NodeName;

/**
 * Checks whether a node can join a cluster, before anything is changed.
 *
 * @param newcomer the node
 * @param cluster as one of its members describes it
 * @param clock the member's offset, as the node measured it
 * @param silent for each link, the addresses of members that did not respond on it
 */
public record JoinCheck(
    Newcomer newcomer, Cluster cluster, ClockOffset clock, Map<Integer, Set<String>> silent) {
  /** The version of the join protocol: 1 since links were introduced. */
  public static final int API_VERSION = 1;

  /**
   * The joining node.
   *
   * @param replaces it replaces a permanently failed node of the same name
   * @param guests the IDs of its guests
   */
  public record Newcomer(
      NodeName name,
      SortedMap<Integer, LinkAddress> links,
      Optional<Integer> nodeId,
      boolean replaces,
      Set<Integer> guests) {}

  /** The cluster to join. */
  public record Cluster(int apiVersion, List<Member> members, Set<Integer> guests) {
    /** The members' addresses, by link. */
    public SortedMap<Integer, List<String>> links() {
      SortedMap<Integer, List<String>> links = new TreeMap<>();
      members.forEach(
          member ->
              member
                  .links()
                  .forEach(
                      (link, address) ->
                          links.computeIfAbsent(link, none -> new ArrayList<>()).add(address)));
      return links;
    }
  }

  /** One of its members. */
  public record Member(String name, String nodeId, SortedMap<Integer, String> links) {}

  /**
   * One result of the check.
   *
   * @param refuses whether it prevents the join
   */
  public record Finding(boolean refuses, String sentence) {}

  /** All findings at once, so that the administrator can fix them in one pass. */
  public List<Finding> findings() {
    List<Finding> found = new ArrayList<>();
    version(found);
    identity(found);
    links(found);
    clocks(found);
    SortedSet<Integer> twice = new TreeSet<>(newcomer.guests());
    twice.retainAll(cluster.guests());
    if (!twice.isEmpty()) {
      refuse(
          found,
          "the guests "
              + text(twice)
              + " exist both on this node and in the cluster: change their VMIDs on this node, or remove them");
    }
    return found;
  }

  private void version(List<Finding> found) {
    if (cluster.apiVersion() != API_VERSION) {
      refuse(
          found,
          "the cluster uses join API version "
              + cluster.apiVersion()
              + " and this node uses version "
              + API_VERSION
              + ": upgrade "
              + (cluster.apiVersion() > API_VERSION ? "this node" : "the cluster"));
    }
  }

  private void identity(List<Finding> found) {
    for (Member member : cluster.members()) {
      if (member.name().equals(newcomer.name().value())) {
        if (!newcomer.replaces()) {
          refuse(
              found,
              "node '"
                  + newcomer.name()
                  + "' already exists in the cluster: rename this host or, if that node has failed"
                  + " permanently, replace it with --force");
        }
        continue;
      }
      if (newcomer
          .nodeId()
          .map(Integer::toUnsignedString)
          .filter(member.nodeId()::equals)
          .isPresent()) {
        refuse(
            found,
            "node ID "
                + member.nodeId()
                + " is already used by "
                + member.name()
                + ": omit --nodeid");
      }
      for (LinkAddress address : newcomer.links().values()) {
        if (member.links().containsValue(address.value())) {
          refuse(
              found,
              "address "
                  + address
                  + " is already used by "
                  + member.name()
                  + ": specify an address of this host");
        }
      }
    }
  }

  private void links(List<Finding> found) {
    SortedMap<Integer, List<String>> theirs = cluster.links();
    if (!theirs.keySet().equals(newcomer.links().keySet())) {
      refuse(
          found,
          "the cluster uses the Corosync links "
              + text(theirs.keySet())
              + ": specify an address of this host for each of these links, and for no other link");
      return;
    }
    newcomer
        .links()
        .forEach(
            (link, own) -> {
              Set<String> away = silent.getOrDefault(link, Set.of());
              if (!away.isEmpty()) {
                boolean all = away.containsAll(others(link));
                found.add(
                    new Finding(
                        all,
                        (all ? "no node" : "not every node")
                            + " responds to "
                            + own
                            + " on link "
                            + link
                            + " (no response from "
                            + String.join(", ", new TreeSet<>(away))
                            + (all
                                ? "): check the cable, the addresses and the firewall"
                                : "): check whether those nodes are online")));
              }
            });
  }

  /** The addresses that should respond, without that of the replaced node. */
  private List<String> others(int link) {
    return cluster.members().stream()
        .filter(member -> !member.name().equals(newcomer.name().value()))
        .flatMap(member -> Optional.ofNullable(member.links().get(link)).stream())
        .toList();
  }

  private void clocks(List<Finding> found) {
    if (clock.level() != ClockOffset.Level.OK) {
      found.add(
          new Finding(
              clock.level() == ClockOffset.Level.ERROR,
              "the cluster's clock is "
                  + clock.than("this node's")
                  + ": enable NTP on both ('timedatectl set-ntp true')"));
    }
  }

  private static void refuse(List<Finding> found, String sentence) {
    found.add(new Finding(true, sentence));
  }

  private static String text(Set<Integer> numbers) {
    return String.join(", ", numbers.stream().map(String::valueOf).toList());
  }
}
