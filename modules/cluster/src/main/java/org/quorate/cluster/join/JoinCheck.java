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
import org.quorate.cluster.clock.ClockFinding;
import org.quorate.cluster.clock.ClockOffset;
import org.quorate.corosync.conf.LinkAddress;
import org.quorate.model.Message;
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
      members.forEach(member ->
          member
              .links()
              .forEach((link, address) ->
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
  public record Finding(boolean refuses, Message message) {
    public String sentence() {
      return message.text();
    }
  }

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
          Message.of(
              "join.vmids-taken",
              "the guests {vmids} exist both on this node and in the cluster: change their VMIDs on this node, or remove them",
              twice));
    }
    return found;
  }

  private void version(List<Finding> found) {
    if (cluster.apiVersion() != API_VERSION) {
      refuse(
          found,
          Message.of(
              "join.versions-differ",
              "the cluster uses join API version {cluster} and this node uses version {own}: upgrade {older}",
              cluster.apiVersion(),
              API_VERSION,
              cluster.apiVersion() > API_VERSION
                  ? Message.of("join.this-node", "this node")
                  : Message.of("join.the-cluster", "the cluster")));
    }
  }

  private void identity(List<Finding> found) {
    for (Member member : cluster.members()) {
      if (member.name().equals(newcomer.name().value())) {
        if (!newcomer.replaces()) {
          refuse(
              found,
              Message.of(
                  "join.name-taken",
                  "node '{node}' already exists in the cluster: rename this host or, if that node has failed permanently, replace it with --force",
                  newcomer.name()));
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
            Message.of(
                "join.node-id-taken",
                "node ID {nodeId} is already used by {node}: omit --nodeid",
                member.nodeId(),
                member.name()));
      }
      for (LinkAddress address : newcomer.links().values()) {
        if (member.links().containsValue(address.value())) {
          refuse(
              found,
              Message.of(
                  "join.address-taken",
                  "address {address} is already used by {node}: specify an address of this host",
                  address,
                  member.name()));
        }
      }
    }
  }

  private void links(List<Finding> found) {
    SortedMap<Integer, List<String>> theirs = cluster.links();
    if (!theirs.keySet().equals(newcomer.links().keySet())) {
      refuse(
          found,
          Message.of(
              "join.links-differ",
              "the cluster uses the Corosync links {links}: specify an address of this host for each of these links, and for no other link",
              theirs.keySet()));
      return;
    }
    newcomer
        .links()
        .forEach((link, own) -> {
          Set<String> away = silent.getOrDefault(link, Set.of());
          if (!away.isEmpty()) {
            boolean all = away.containsAll(others(link));
            found.add(
                new Finding(
                    all,
                    all
                        ? Message.of(
                            "join.link-silent",
                            "no node responds to {address} on link {link} (no response from {silent}): check the cable, the addresses and the firewall",
                            own,
                            link,
                            new TreeSet<>(away))
                        : Message.of(
                            "join.link-partly-silent",
                            "not every node responds to {address} on link {link} (no response from {silent}): check whether those nodes are online",
                            own,
                            link,
                            new TreeSet<>(away))));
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
              Message.of(
                  "join.clock",
                  "the cluster's clock is {offset} this node's: enable NTP on both ('timedatectl set-ntp true')",
                  ClockFinding.offset(clock))));
    }
  }

  private static void refuse(List<Finding> found, Message sentence) {
    found.add(new Finding(true, sentence));
  }
}
