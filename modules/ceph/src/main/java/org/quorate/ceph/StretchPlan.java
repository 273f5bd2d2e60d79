package org.quorate.ceph;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.quorate.ceph.StretchState.Monitor;
import org.quorate.ceph.StretchState.Osd;
import org.quorate.ceph.StretchState.Pool;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.config.Sites;

/**
 * The obstacles to stretch mode, and the steps that enabling it would take.
 *
 * @param obstacles messages with remedies; nothing is changed while there is one
 * @param steps in order of execution
 * @param tiebreaker the monitor outside both sites; empty unless there is exactly one
 */
public record StretchPlan(
    boolean enabled, List<Message> obstacles, List<String> steps, Optional<String> tiebreaker) {
  /** The hosts needed per site, one for each of its replicas. */
  private static final int HOSTS_EACH = 2;

  /** Leaves a margin below the full ratio at which Ceph blocks writes. */
  private static final double FULL = 0.85;

  public StretchPlan {
    obstacles = List.copyOf(obstacles);
    steps = List.copyOf(steps);
  }

  static StretchPlan of(StretchState facts, Sites sites) {
    if (facts.enabled()) {
      return new StretchPlan(true, List.of(), List.of(), Optional.of(facts.tiebreaker()));
    }
    List<String> away =
        facts.monitors().stream()
            .filter(one -> !one.host().isEmpty() && site(sites, one.host()).isEmpty())
            .map(Monitor::name)
            .toList();
    Optional<String> tiebreaker =
        away.size() == 1 ? Optional.of(away.getFirst()) : Optional.empty();
    List<Message> obstacles = new ArrayList<>();
    if (sites.all().size() == 2) {
      monitors(facts, sites, away, obstacles);
      osds(facts, sites, obstacles);
    } else {
      obstacles.add(
          Message.of(
              "ceph.stretch.site-count",
              "stretch mode needs exactly two sites, found {count}: define a site with 'ha-manager site add east --nodes node1,node2,node3'",
              sites.all().size()));
    }
    pools(facts, obstacles);
    List<String> steps =
        obstacles.isEmpty() ? steps(facts, sites, tiebreaker.orElse("")) : List.of();
    return new StretchPlan(false, obstacles, steps, tiebreaker);
  }

  /** A host's site; empty also for a host that is not a cluster node. */
  static Optional<String> site(Sites sites, String host) {
    return sites.all().entrySet().stream()
        .filter(site -> site.getValue().stream().map(NodeName::value).anyMatch(host::equals))
        .map(java.util.Map.Entry::getKey)
        .findFirst();
  }

  private static void monitors(
      StretchState facts, Sites sites, List<String> away, List<Message> obstacles) {
    for (Monitor one : facts.monitors()) {
      if (one.host().isEmpty()) {
        obstacles.add(
            Message.of(
                "ceph.stretch.monitor-down",
                "monitor '{name}' is not in the quorum: start it first",
                one.name()));
      }
    }
    if (away.isEmpty()) {
      obstacles.add(
          Message.of(
              "ceph.stretch.no-tiebreaker",
              "there is no tiebreaker monitor outside the two sites: create one on a third host with 'pveceph stretch tiebreaker ADDRESS'"));
    } else if (away.size() > 1) {
      obstacles.add(
          Message.of(
              "ceph.stretch.monitors-without-site",
              "monitors '{monitors}' belong to no site, but only one monitor, the tiebreaker, may be outside the sites: assign the nodes of the others with 'ha-manager site set'",
              Message.joined("', '", away.stream().map(Message::verbatim).toList())));
    }
    int all = facts.monitors().size();
    for (String site : sites.all().keySet()) {
      long here =
          facts.monitors().stream()
              .filter(one -> site(sites, one.host()).filter(site::equals).isPresent())
              .count();
      if (here == 0) {
        obstacles.add(
            Message.of(
                "ceph.stretch.no-monitor",
                "site '{site}' has no monitor: run 'pveceph mon create' on two of its nodes",
                site));
      } else if ((all - here) * 2 <= all) {
        obstacles.add(
            Message.of(
                "ceph.stretch.uneven-monitors",
                "if site '{site}' failed, {left} of {all} monitors would remain, which is not a quorum: run the same number of monitors on each site",
                site,
                (all - here),
                all));
      }
    }
  }

  private static void osds(StretchState facts, Sites sites, List<Message> obstacles) {
    for (String site : sites.all().keySet()) {
      SortedSet<String> hosts = new TreeSet<>();
      for (Osd osd : facts.osds()) {
        site(sites, osd.host()).filter(site::equals).ifPresent(here -> hosts.add(osd.host()));
      }
      if (hosts.size() < HOSTS_EACH) {
        obstacles.add(
            Message.of(
                "ceph.stretch.too-few-hosts",
                "site '{site}' has OSDs on {hosts} hosts, but must store two replicas on separate hosts: run 'pveceph osd create' on more hosts",
                site,
                hosts.size()));
      }
    }
    SortedSet<String> nowhere = new TreeSet<>();
    for (Osd osd : facts.osds()) {
      if (site(sites, osd.host()).isEmpty()) {
        nowhere.add(osd.host());
      }
    }
    if (!nowhere.isEmpty()) {
      obstacles.add(
          Message.of(
              "ceph.stretch.hosts-without-site",
              "{hosts} has OSDs but belongs to no site: see 'ha-manager site'",
              nowhere));
    }
  }

  private static void pools(StretchState facts, List<Message> obstacles) {
    for (Pool pool : facts.pools()) {
      if (!pool.replicated()) {
        obstacles.add(
            Message.of(
                "ceph.stretch.erasure-pool",
                "pool '{pool}' is erasure-coded, which stretch mode does not support",
                pool.name()));
      } else if (pool.size() < HOSTS_EACH) {
        obstacles.add(
            Message.of(
                "ceph.stretch.single-replica",
                "pool '{pool}' has only one replica and would block writes in stretch mode, which requires two: run 'pveceph pool set {pool} --size 2' first, and wait until 'pveceph health' is clean",
                pool.name()));
      }
    }
    if (facts.unclean() > 0) {
      obstacles.add(
          Message.of(
              "ceph.stretch.unclean",
              "{count} placement groups are not clean, so rebalancing would block guest I/O: see 'pveceph health', and try again when Ceph is healthy",
              facts.unclean()));
    }
    if (facts.stored() * SiteRule.COPIES > facts.bytes() * FULL) {
      obstacles.add(
          Message.of(
              "ceph.stretch.too-small",
              "four replicas of {stored} GiB do not fit into the total OSD capacity of {capacity} GiB: add OSDs with 'pveceph osd create'",
              gib(facts.stored()),
              gib(facts.bytes())));
    }
  }

  private static long gib(long bytes) {
    return bytes >> 30;
  }

  private static List<String> steps(StretchState facts, Sites sites, String tiebreaker) {
    List<String> steps = new ArrayList<>();
    for (Monitor one : facts.monitors()) {
      String site = site(sites, one.host()).orElse(one.name());
      if (!one.location().equals(Optional.of(site))) {
        steps.add("set the location of monitor '" + one.name() + "' to '" + site + "'");
      }
    }
    for (Osd osd : facts.osds()) {
      String site = site(sites, osd.host()).orElseThrow();
      String step = "move host " + osd.host() + " to site '" + site + "' in the CRUSH map";
      if (!osd.site().equals(Optional.of(site)) && !steps.contains(step)) {
        steps.add(step);
      }
    }
    for (Pool pool : facts.pools()) {
      steps.add(
          "keep four replicas of pool '"
              + pool.name()
              + "', two on each site"
              + (pool.size() == SiteRule.COPIES
                  ? ""
                  : " (currently "
                      + pool.size()
                      + "; Ceph creates the missing replicas while guests keep running)"));
    }
    steps.add("make monitor '" + tiebreaker + "' the tiebreaker between the sites");
    steps.add("enable stretch mode, which most Ceph releases cannot disable again");
    return steps;
  }
}
