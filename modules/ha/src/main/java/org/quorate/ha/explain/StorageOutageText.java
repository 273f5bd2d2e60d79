package org.quorate.ha.explain;

import org.quorate.ha.placement.StorageConstraints;
import org.quorate.ha.storage.StorageWatch;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Describes the consequences when a service's node cannot reach one of its storages. */
final class StorageOutageText {
  private StorageOutageText() {}

  static String next(StorageConstraints.Guest guest, ServiceId sid, NodeName node) {
    return switch (guest.policy()) {
      case TELL ->
          "it waits for the storage, and the outage is reported in the cluster log; 'ha-manager set "
              + sid
              + " --impaired-storage relocate' would restart it on another node";
      case WAIT -> "it waits for the storage, because impaired-storage is set to 'wait'";
      case RELOCATE ->
          guest.movable()
              ? ("after %d s without the storage it is stopped, then started on a node that can reach"
                      + " the storage")
                  .formatted(StorageWatch.PATIENCE_MS / 1000)
              : "it waits for the storage: only " + node + " has its disks";
    };
  }
}
