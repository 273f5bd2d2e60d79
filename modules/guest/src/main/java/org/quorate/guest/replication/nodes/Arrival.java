package org.quorate.guest.replication.nodes;

import java.util.List;
import org.quorate.guest.replication.Point;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * What a source is about to send.
 *
 * @param job tells the replicas of a guest apart
 */
public record Arrival(VmId guest, NodeName source, int job, Point point, List<CopiedDisk> disks) {
  public Arrival {
    disks = List.copyOf(disks);
  }
}
