package org.quorate.migration.replication.replica;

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
import org.quorate.storage.node.VolumeReservations.Writing;

/** The volumes that syncs are writing on this node, until their recovery points are applied. */
public record ArrivingReplicas(LocalReplicas replicas) implements VolumeReservations.LocalWriter {
  @Override
  public Optional<Writing> writing(VolumeId volume) throws IOException {
    VmId guest = volume.owner().orElse(null);
    if (guest == null || !replicas.has(guest)) {
      return Optional.empty();
    }
    ReplicaInventory record = replicas.record(guest);
    Phase phase = record.replica().phase();
    return (phase == Phase.WRITING || phase == Phase.COMPLETE)
            && record.arriving().stream()
                .map(ReplicaDisk::volume)
                .anyMatch(
                    disk -> disk.isSameAs(volume) || ReplicaNames.arriving(disk).isSameAs(volume))
        ? Optional.of(
            new Writing(
                Message.of(
                    "volume.user.replication", "a sync of the replica of guest {vmid}", guest),
                replicas.writer(guest, phase)))
        : Optional.empty();
  }

  @Override
  public void abandon(VolumeId volume) throws IOException, InterruptedException {
    replicas.abandon(volume.owner().orElseThrow());
  }
}
