package org.quorate.migration.replication.replica;

import java.io.IOException;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaState;

/**
 * A guest that failed over to a replica which turned out to lack a disk. It never ran here, so it
 * can go on to another replica, or back to its former node, without losing anything.
 */
public final class IncompleteFailover {

  private IncompleteFailover() {}

  public static Message advice(VmId vmid) {
    return advice(GuestType.VM, vmid);
  }

  public static Message advice(GuestType type, VmId vmid) {
    return Message.of(
        "replica.incomplete-failover",
        "{guest} failed over to a replica that lacks a disk: migrate it to a node with a complete replica or back to its former node, or remove that disk with '{program} set --delete'",
        type.label(vmid),
        type == GuestType.VM ? "qm" : "pct");
  }

  /** Refuses a target that is neither the guest's former node nor has a complete replica. */
  public static void requireDisks(
      ConfigStore<?> store, NodeName node, VmId vmid, NodeName target, Progress progress)
      throws IOException {
    ReplicaCatalogs catalogs = store.catalogs();
    boolean former =
        catalogs.read(vmid).flatMap(ReplicaCatalog::owner).filter(target::equals).isPresent();
    boolean complete =
        catalogs
            .lookup()
            .of(vmid, node)
            .flatMap(replicas -> replicas.on(target))
            .filter(ReplicaState::hasAllDisks)
            .isPresent();
    if (!former && !complete) {
      throw new Refused(advice(store.type(), vmid));
    }
    progress.line(
        "the replica on this node lacks a disk: %s will use its disks on node '%s'"
            .formatted(store.type().label(vmid), target));
  }
}
