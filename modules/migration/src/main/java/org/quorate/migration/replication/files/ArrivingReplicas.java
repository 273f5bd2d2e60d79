package org.quorate.migration.replication.files;

import java.io.IOException;
import java.util.Optional;
import org.quorate.guest.volume.ReplicaNames;
import org.quorate.migration.replication.Replica.Phase;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.model.Message;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeReservations;

/** The volumes that syncs are writing on this node, until their recovery points are applied. */
public record ArrivingReplicas(ReplicaRecords records) implements VolumeReservations.LocalWriter {
  @Override
  public Optional<Message> writing(VolumeId volume) throws IOException {
    VmId guest = volume.owner().orElse(null);
    if (guest == null || !records.has(guest)) {
      return Optional.empty();
    }
    ReplicaInventory record = records.read(guest);
    Phase phase = record.replica().phase();
    return (phase == Phase.WRITING || phase == Phase.COMPLETE)
            && record.arriving().stream()
                .map(ReplicaDisk::volume)
                .anyMatch(
                    disk -> disk.isSameAs(volume) || ReplicaNames.arriving(disk).isSameAs(volume))
        ? Optional.of(
            Message.of("volume.user.replication", "a sync of the replica of guest {vmid}", guest))
        : Optional.empty();
  }
}
