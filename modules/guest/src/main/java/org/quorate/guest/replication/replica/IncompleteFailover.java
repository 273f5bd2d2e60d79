package org.quorate.guest.replication.replica;

import java.io.IOException;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.guest.runtime.Workplace;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.replication.ReplicaCatalog;
import org.quorate.model.replication.ReplicaState;

/**
 * A guest that failed over to a replica which turned out to lack a disk. It never ran here, so it
 * can go on to another replica, or back to its former node, without losing anything.
 */
public record IncompleteFailover(Workplace at) {
  public static String advice(VmId vmid) {
    return "VM "
        + vmid
        + " failed over to a replica that lacks a disk: migrate it to a node with a complete replica"
        + " or back to its former node, or remove that disk with 'qm set --delete'";
  }

  /** Gives the guest to a node that has its disks. Call with its lock held. */
  public void handOver(VmId vmid, NodeName target, Progress progress)
      throws IOException, InterruptedException {
    ReplicaCatalogs catalogs = at.store().catalogs();
    boolean former =
        catalogs.read(vmid).flatMap(ReplicaCatalog::owner).filter(target::equals).isPresent();
    boolean complete =
        catalogs
            .lookup()
            .of(vmid, at.settings().node())
            .flatMap(replicas -> replicas.on(target))
            .filter(ReplicaState::canStart)
            .isPresent();
    if (!former && !complete) {
      throw new Refused(advice(vmid));
    }
    progress.line(
        "the replica on this node lacks a disk: VM %s continues from the disks on node '%s'"
            .formatted(vmid, target));
    at.store().handOver(vmid, target);
    at.tidy(vmid);
  }
}
