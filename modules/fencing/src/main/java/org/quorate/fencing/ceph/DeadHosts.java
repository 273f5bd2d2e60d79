package org.quorate.fencing.ceph;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.quorate.fencing.storage.CephCommands;
import org.quorate.model.NodeName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells Ceph that a host has lost its power. Ceph then stops waiting for the read leases of the
 * host's OSDs, so this must never be said of a host that runs: it could serve stale data.
 */
final class DeadHosts {
  private static final Logger LOG = LoggerFactory.getLogger(DeadHosts.class);

  /** OSDs drop the host's clients when they see the entry; it expires before the host is back. */
  private static final String BLOCKLIST_S = "10";

  /** A metadata server that takes over sees the entry only after it has replayed its journal. */
  private static final String BLOCKLIST_WITH_CEPHFS_S = "30";

  private final CephCommands ceph;
  private final LostDaemons lost;
  private final HostProbe probe;

  DeadHosts(CephCommands ceph, LostDaemons lost, HostProbe probe) {
    this.ceph = ceph;
    this.lost = lost;
    this.probe = probe;
  }

  /**
   * Declares the node's daemons dead and drops its clients. It may be repeated.
   *
   * @param off whether the proof of the power-off still holds; asked before each step
   */
  void declare(NodeName node, BooleanSupplier off) throws IOException {
    HostDaemons daemons = lost.of(node);
    if (daemons.endpoints().isEmpty()) {
      return; // nothing shows that a host of this name in Ceph is the one that is off
    }
    Set<String> alive = probe.answering(daemons.endpoints());
    if (!alive.isEmpty()) {
      LOG.warn("{} was powered off, but {} answers: Ceph's own timeouts apply", node, alive);
      return;
    }
    // Monitors commit one OSD map a second. The OSDs come first, so that all else shares the
    // second map, which peering needs anyway.
    for (List<List<String>> step : List.of(osdCommands(daemons), otherCommands(daemons))) {
      if (off.getAsBoolean()) {
        var unused = ParallelCommands.run(step, words -> tell(node, words));
      }
    }
  }

  private String tell(NodeName node, String[] words) throws IOException {
    String answer = ceph.run("ceph", words);
    LOG.info("{} is powered off: ceph {}", node, String.join(" ", words));
    return answer;
  }

  private static List<List<String>> osdCommands(HostDaemons daemons) {
    List<String> down = new ArrayList<>(List.of("osd", "down"));
    down.addAll(daemons.osds());
    down.add("--definitely-dead");
    return daemons.osds().isEmpty() ? List.of() : List.of(down);
  }

  private static List<List<String>> otherCommands(HostDaemons daemons) {
    List<List<String>> commands = new ArrayList<>();
    String seconds = daemons.fileSystems() ? BLOCKLIST_WITH_CEPHFS_S : BLOCKLIST_S;
    for (Endpoint endpoint : daemons.endpoints()) {
      commands.add(List.of("osd", "blocklist", "add", endpoint.host() + ":0/0", seconds));
    }
    daemons.metadataServers().forEach(id -> commands.add(List.of("mds", "fail", id)));
    daemons.managers().forEach(id -> commands.add(List.of("mgr", "fail", id)));
    return commands;
  }
}
