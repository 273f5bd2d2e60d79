package org.quorate.cluster.route;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.cluster.link.LinkInterface;
import org.quorate.model.net.Cidr;

/**
 * A network over which this node can reach another.
 *
 * @param address the other node's
 * @param links the Corosync links that use the network or its interfaces, on either node
 * @param speedMbit of the slower node's interface
 */
public record SharedNetwork(Cidr address, SortedSet<Integer> links, int speedMbit) {
  /** Assumed for an interface that does not report its speed. */
  private static final int DEFAULT_MBIT = 1000;

  /** Limits the connection attempts for one node: twice as many as Corosync has links. */
  private static final int NETWORKS_MAX = 16;

  /**
   * The networks of two nodes, best first: the configured ones, those without Corosync by speed,
   * then Corosync's from the highest link down, because by default Corosync uses the lowest.
   *
   * @param configured the networks that the administrator chose, best first
   */
  static List<SharedNetwork> between(
      List<LinkInterface> own, List<LinkInterface> other, List<Cidr> configured) {
    List<SharedNetwork> found = new ArrayList<>();
    for (LinkInterface there : other) {
      // A network that is local to each host, such as that of its BMC, repeats one address.
      if (own.stream().anyMatch(here -> here.address().text().equals(there.address().text()))) {
        continue;
      }
      for (LinkInterface here : own) {
        if (areConnected(here, there, configured)) {
          SortedSet<Integer> links = linksBeside(here, own);
          links.addAll(linksBeside(there, other));
          found.add(new SharedNetwork(there.address(), links, Math.min(speed(here), speed(there))));
          break;
        }
      }
    }
    return found.stream()
        .sorted(
            Comparator.comparingLong((SharedNetwork one) ->
                    configured.stream().takeWhile(network -> !one.isIn(network)).count())
                .thenComparing(SharedNetwork::carriesCorosync)
                .thenComparingInt(one -> one.carriesCorosync() ? -one.links().first() : 0)
                .thenComparingInt(one -> -one.speedMbit())
                .thenComparing(SharedNetwork::host))
        .limit(NETWORKS_MAX)
        .toList();
  }

  /** A Corosync link and a configured network may be routed. */
  private static boolean areConnected(
      LinkInterface here, LinkInterface there, List<Cidr> configured) {
    String from = here.address().text();
    String to = there.address().text();
    return (here.address().isInSameNetwork(to) && there.address().isInSameNetwork(from))
        || !Collections.disjoint(here.links(), there.links())
        || configured.stream()
            .anyMatch(one -> one.isInSameNetwork(from) && one.isInSameNetwork(to));
  }

  /** VLANs on one interface compete for its bandwidth. */
  private static SortedSet<Integer> linksBeside(LinkInterface one, List<LinkInterface> all) {
    SortedSet<Integer> links = new TreeSet<>(one.links());
    all.stream()
        .filter(other -> !Collections.disjoint(one.devices(), other.devices()))
        .forEach(other -> links.addAll(other.links()));
    return links;
  }

  private static int speed(LinkInterface one) {
    return one.speedMbit() > 0 ? one.speedMbit() : DEFAULT_MBIT;
  }

  public String host() {
    return address.text();
  }

  /** The network that contains only the other node's address. */
  public Cidr hostOnly() {
    return new Cidr(host(), InetAddress.ofLiteral(host()).getAddress().length * Byte.SIZE);
  }

  public boolean carriesCorosync() {
    return !links.isEmpty();
  }

  boolean isIn(Cidr network) {
    return network.isInSameNetwork(host());
  }

  long bytesPerSecond(int percent) {
    return speedMbit * 1_000_000L / Byte.SIZE * percent / 100;
  }
}
