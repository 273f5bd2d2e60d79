package org.quorate.fencing.ceph;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.quorate.fencing.storage.CephCommands;
import org.quorate.model.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Marks the OSDs of a lost node down when its host is silent on Ceph's network too. That needs no
 * proof: Ceph still waits for their read leases, and an OSD that lives marks itself up again. Only
 * the host of the monitors' leader does it, so one loss causes one mark.
 */
final class SilentHosts {
  private static final Logger LOG = LoggerFactory.getLogger(SilentHosts.class);

  /** A node that returns by then has stalled Ceph for less time than peering twice would. */
  static final Duration SILENCE = Duration.ofSeconds(3);

  /** An OSD exits when it was marked down six times in this period, {@code osd_max_markdown_*}. */
  static final Duration MARK_PERIOD = Duration.ofMinutes(10);

  private static final int MARKS_MAX = 2;

  /** One lost packet is no silence. */
  private static final int PROBES = 2;

  private record Mark(NodeName node, long atMs) {}

  private final CephCommands ceph;
  private final Monitors monitors;
  private final LostDaemons daemons;
  private final HostProbe probe;

  /** The last sign of life of each lost node; an entry is removed when its node returns. */
  private final Map<NodeName, Long> aliveMs = new TreeMap<>();

  /** The lost nodes that need nothing more; an entry is removed when its node returns. */
  private final Set<NodeName> done = new HashSet<>();

  /** Those of the last {@link #MARK_PERIOD}. */
  private final List<Mark> marks = new ArrayList<>();

  SilentHosts(CephCommands ceph, Monitors monitors, LostDaemons daemons, HostProbe probe) {
    this.ceph = ceph;
    this.monitors = monitors;
    this.daemons = daemons;
    this.probe = probe;
  }

  void setLost(Set<NodeName> lost, long nowMs) {
    aliveMs.keySet().retainAll(lost);
    done.retainAll(lost);
    lost.forEach(node -> aliveMs.putIfAbsent(node, nowMs));
    marks.removeIf(mark -> nowMs - mark.atMs() >= MARK_PERIOD.toMillis());
  }

  /**
   * Takes the next step.
   *
   * @param dead the nodes whose OSDs were declared dead
   * @param stillLost asked again before the command, since the lookup may have taken long
   */
  void look(Set<NodeName> dead, Predicate<NodeName> stillLost, long nowMs) throws IOException {
    done.addAll(dead);
    List<NodeName> open = aliveMs.keySet().stream().filter(node -> !done.contains(node)).toList();
    MonitorQuorum quorum = open.isEmpty() ? null : monitors.ifLeader().orElse(null);
    if (quorum == null) {
      return;
    }
    Map<NodeName, HostDaemons> hosts = new TreeMap<>();
    for (NodeName node : open) {
      HostDaemons its = daemons.of(node);
      if (its.markableOsds().isEmpty() || its.endpoints().isEmpty() || isFlapping(node)) {
        done.add(node);
      } else {
        hosts.put(node, its);
      }
    }
    Set<String> answering = new HashSet<>();
    for (int i = 0; i < PROBES; i++) {
      answering.addAll(
          probe.answering(
              hosts.values().stream().flatMap(its -> its.endpoints().stream()).toList()));
    }
    hosts.forEach((node, its) -> {
      if (its.monitors().stream().anyMatch(quorum.members()::contains)
          || its.endpoints().stream().map(Endpoint::host).anyMatch(answering::contains)) {
        aliveMs.put(node, nowMs);
      }
    });
    hosts.keySet().removeIf(node -> nowMs - aliveMs.getOrDefault(node, nowMs) < SILENCE.toMillis());
    hosts.keySet().removeIf(stillLost.negate());
    if (!hosts.isEmpty()) {
      markDown(hosts, nowMs);
    }
  }

  private boolean isFlapping(NodeName node) {
    return marks.stream().filter(mark -> mark.node().equals(node)).count() >= MARKS_MAX;
  }

  private void markDown(Map<NodeName, HostDaemons> hosts, long nowMs) throws IOException {
    List<String> words = new ArrayList<>(List.of("osd", "down"));
    hosts.forEach((node, its) -> {
      words.addAll(its.markableOsds());
      marks.add(new Mark(node, nowMs)); // a command that times out may have taken effect
    });
    var unused = ceph.run("ceph", words.toArray(String[]::new));
    done.addAll(hosts.keySet());
    LOG.info("{} does not answer: ceph {}", hosts.keySet(), String.join(" ", words));
  }
}
