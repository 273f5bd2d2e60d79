package org.quorate.guest.replication.nodes;

import java.io.IOException;
import java.util.Optional;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.replication.SyncPoint;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/**
 * The way to the node that keeps a guest's replica. Every method throws {@link Refused} when that
 * node said no (surely not done) and {@link IOException} when it is not known what came of it.
 */
public interface ReplicaHost {
  /** What it has. */
  ReplicaInventory holding(VmId guest) throws IOException;

  /**
   * Has it make room and listen; what was arriving before is given up.
   *
   * @param network the CIDR of the network to use; empty for the cluster's
   */
  Mirrors.Peer open(SyncRequest arrival, Optional<String> network) throws IOException;

  /** Has it keep what has arrived, for a source that will go on from there. */
  void keep(VmId guest, SyncPoint point) throws IOException;

  /**
   * Says that everything has arrived. It takes a while until that is on its disks: ask again.
   *
   * @return what it has now
   */
  ReplicaInventory complete(VmId guest, SyncPoint point) throws IOException;

  /** Has it remove the replica. */
  void remove(VmId guest) throws IOException;
}
