package org.quorate.simulator.ha.world;

import java.util.Set;
import org.quorate.model.ServiceId;
import org.quorate.model.config.Sites;

/**
 * What stands around the nodes.
 *
 * @param sites of the nodes
 * @param witness a quorum device at a place of its own has votes, too
 * @param inStorage guests whose disks are in a storage that refuses a node when it is told to
 * @param proxmoxVe the hosts keep Proxmox VE's cluster file system and the multiplexer of their
 *     watchdogs, whoever manages HA
 */
public record Surroundings(
    Sites sites, boolean witness, Set<ServiceId> inStorage, boolean proxmoxVe) {
  /** One room, and nothing else in it. */
  public static final Surroundings NONE = new Surroundings(Sites.NONE, false, Set.of());

  public Surroundings {
    inStorage = Set.copyOf(inStorage);
  }

  /** On Quorate's own nodes. */
  public Surroundings(Sites sites, boolean witness, Set<ServiceId> inStorage) {
    this(sites, witness, inStorage, false);
  }

  /** Without such a storage. */
  public Surroundings(Sites sites, boolean witness) {
    this(sites, witness, Set.of());
  }

  /** The same on hosts that keep Proxmox VE. */
  public Surroundings besideProxmoxVe() {
    return new Surroundings(sites, witness, inStorage, true);
  }
}
