package org.quorate.simulator.ha.world;

import java.util.Set;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;

/**
 * The environment of the nodes.
 *
 * @param sites of the nodes
 * @param witness a quorum device at a separate location also votes
 * @param inStorage guests whose disks are on a storage that can fence a node
 * @param proxmoxVe the hosts run Proxmox VE's cluster file system and watchdog multiplexer,
 *     regardless of the HA manager
 */
public record Surroundings(
    Sites sites, boolean witness, Set<ServiceId> inStorage, boolean proxmoxVe) {
  /** A single site with nothing but the nodes. */
  public static final Surroundings NONE = new Surroundings(Sites.NONE, false, Set.of());

  public Surroundings {
    inStorage = Set.copyOf(inStorage);
  }

  /** On Quorate's own nodes. */
  public Surroundings(Sites sites, boolean witness, Set<ServiceId> inStorage) {
    this(sites, witness, inStorage, false);
  }

  /** Without storage fencing. */
  public Surroundings(Sites sites, boolean witness) {
    this(sites, witness, Set.of());
  }

  /** A copy for hosts that run Proxmox VE. */
  public Surroundings besideProxmoxVe() {
    return new Surroundings(sites, witness, inStorage, true);
  }
}
