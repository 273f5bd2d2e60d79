package org.quorate.migration.replication.loss;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.files.ReplicaOrigins;
import org.quorate.migration.replication.files.ReplicaRecords;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.tree.replication.LocalData;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.tree.replication.RecoveryPoint;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.tree.replication.ReplicaLookup;

/**
 * The volumes of one guest that the cluster's files place on this node.
 *
 * @param own its local disks, if it is this node's and has taken them over. Those that it left when
 *     another cluster took it over may have become conflict copies
 * @param held this node's record of its replica
 * @param migrating whether it is on its way to or from this node
 */
record ExpectedVolumes(
    NodeName node,
    VmId guest,
    Optional<LocalDisks> own,
    Optional<ReplicaCatalog> catalog,
    ReplicaInventory held,
    boolean migrating) {
  static ExpectedVolumes read(
      GuestSettings settings, ReplicatedGuests store, ReplicaLookup lookup, VmId guest)
      throws IOException {
    ReplicaRecords records = new ReplicaRecords(settings.replicas());
    Optional<? extends GuestConfig> config = store.read(guest);
    return new ExpectedVolumes(
        settings.node(),
        guest,
        config
            .filter(one ->
                !records.has(guest) && !one.get("lock").equals(Optional.of(ConfigLock.REPLICA)))
            .map(one -> lookup.disks(one.text())),
        store.catalogs().read(guest),
        records.read(guest),
        config.filter(ConfigLock::isMigrating).isPresent());
  }

  /** Whether volumes may be between two names. */
  boolean isChanging() {
    return migrating
        || held.replica().phase() == Replica.Phase.COMPLETE
        || own.filter(LocalDisks::rewriting).isPresent();
  }

  Optional<RecoveryPoint> replica() {
    return catalog.filter(_ -> own.isEmpty()).flatMap(all -> all.replica(node));
  }

  /** Whether a recovery point has a copy of the disk. */
  boolean isReplicated(LocalData.Disk disk) {
    return catalog.stream()
        .flatMap(all -> all.points().stream())
        .anyMatch(point -> point.holds(disk));
  }

  boolean isRequired(LocalData.Disk disk) {
    return own.flatMap(all -> all.disk(disk.volume()))
        .filter(one -> one.use() != LocalDisks.Use.UNUSED)
        .isPresent();
  }

  /** Its disks, as they were last published. */
  List<LocalData.Disk> disks(LocalData published) {
    if (own.isEmpty()) {
      return List.of();
    }
    Map<String, String> identities =
        catalog.map(all -> all.following(own.get()).disks()).orElseGet(TreeMap::new);
    List<LocalData.Disk> known = published.disks(guest);
    List<LocalData.Disk> disks = new ArrayList<>();
    for (LocalDisks.Disk disk : own.get().disks()) {
      if (disk.use() != LocalDisks.Use.HOST_DEVICE && disk.use() != LocalDisks.Use.MEMORY) {
        String identity = identities.getOrDefault(disk.volume(), LocalData.UNKNOWN);
        disks.add(
            known.stream()
                .filter(one ->
                    one.volume().equals(disk.volume())
                        && one.identity().equals(identity)
                        && isReplicated(one))
                .findFirst()
                .orElseGet(() ->
                    new LocalData.Disk(
                        guest,
                        disk.volume(),
                        identity,
                        LocalData.UNKNOWN,
                        LocalData.State.PRESENT)));
      }
    }
    return disks;
  }

  /** The disks that have left its configuration, of which a recovery point still has a copy. */
  List<LocalData.Disk> formerDisks(LocalData published) {
    List<LocalData.Disk> current = disks(published);
    return published.disks(guest).stream()
        .filter(disk -> own.isPresent() && isReplicated(disk) && !current.contains(disk))
        .toList();
  }

  /** Those of {@link #formerDisks} that it did not give up while it had them. */
  List<LocalData.Disk> lostFormerDisks(LocalData published, StorageReadings.Reading reading) {
    List<LocalData.Disk> lost = new ArrayList<>();
    for (LocalData.Disk disk : formerDisks(published)) {
      boolean back =
          disk.state() == LocalData.State.UNAVAILABLE && reading.of(disk.volume()).isPresent();
      if (!disk.isPresent() && !back) {
        lost.add(disk);
      } else {
        reading
            .of(disk.volume())
            .map(there -> disk.seen(there.identity().orElse(LocalData.UNKNOWN), true))
            .filter(now -> !now.isPresent())
            .ifPresent(lost::add);
      }
    }
    return lost;
  }

  /** All volumes that have to be looked up. */
  List<String> volumes(LocalData published) {
    List<String> volumes = new ArrayList<>();
    disks(published).forEach(disk -> volumes.add(disk.volume()));
    formerDisks(published).forEach(disk -> volumes.add(disk.volume()));
    replica().ifPresent(point -> volumes.addAll(point.disks().keySet()));
    return volumes;
  }

  /** This installation's copy of the volume, if it is of a point that the catalog lists. */
  Optional<ReplicaOrigins.Copy> copy(String volume) {
    return held.replica()
        .whole()
        .filter(whole ->
            catalog
                .flatMap(all -> all.point(node, all.listedId(node, whole.id(), whole.seconds())))
                .isPresent())
        .filter(
            _ -> held.disks().stream().anyMatch(disk -> disk.volume().toString().equals(volume)))
        .map(whole -> new ReplicaOrigins.Copy(whole.id(), volume));
  }
}
