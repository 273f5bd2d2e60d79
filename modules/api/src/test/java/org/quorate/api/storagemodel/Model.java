package org.quorate.api.storagemodel;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What must be true of the cluster, derived from the commands alone. */
final class Model {
  /**
   * @param id stays the same when the disk is moved, renamed or rolled back
   */
  record Disk(int id, Content content) {}

  /**
   * @param memory whether the guest runs after a rollback
   * @param remembered the {@link Guest#memory} that it has then
   * @param mayBeLost whether the guest failed over since, which may leave snapshots behind
   */
  record Snapshot(Map<String, Disk> disks, boolean memory, int remembered, boolean mayBeLost) {}

  /** The disks of a guest after some step, and the attached ones that a job copies. */
  record State(List<Disk> disks, List<Disk> unused, Map<Volume, Content> replicated) {}

  record Archive(String file, Map<String, Disk> disks, boolean damaged) {
    boolean isOfContainer() {
      return file.startsWith("vzdump-lxc-");
    }
  }

  /** A running VM's last backup to a datastore, and whether the VM has migrated since. */
  record Base(Store.Backup backup, boolean migrated) {}

  /** A volume on one node. */
  record Located(String node, Volume volume) {}

  /** Data that only a failed node has: the guest resumed from an older replica. */
  record Unreplicated(String node, Storage storage, Content content) {}

  /** One guest from its creation to its end; the next guest with the same id is another one. */
  static final class Guest {
    String node;
    boolean running;
    boolean hibernated;

    /** Differs for each guest that was created or restored. */
    int identity;

    /** Whether the real HA managers control it. */
    boolean managed;

    /** The node on which HA runs it once that node is back; empty if there is none. */
    String returnsTo = "";

    /** The pattern of its last write since it booted, which a VM keeps in its memory; or 0. */
    int memory;

    final Map<String, Disk> disks = new TreeMap<>();
    final List<Disk> unused = new ArrayList<>();

    /** Oldest first. */
    final Map<String, Snapshot> snapshots = new LinkedHashMap<>();

    /** Snapshots whose content depends on the unknown order of two concurrent commands. */
    final Set<String> doubted = new HashSet<>();

    /** Its state after each step. */
    final List<State> history = new ArrayList<>();

    /** For each job, the index in {@link #history} that its replica must at least have reached. */
    final Map<String, Integer> lastSync = new HashMap<>();

    /**
     * The nodes that certainly have a usable replica, newest last. Every command that may
     * invalidate a replica empties it.
     */
    final List<String> replicas = new ArrayList<>();

    /** Nodes whose replica the test removed, until the product has had a chance to notice. */
    final Set<String> tampered = new HashSet<>();

    final List<Unreplicated> unreplicated = new ArrayList<>();

    /**
     * Replica volumes that were on its node when it arrived. Its next start or sync decides on
     * them.
     */
    final Set<Located> awaitingTakeover = new HashSet<>();

    /** The patterns of the guest that it was restored over, whose other disks stay as unused. */
    final Set<Integer> inherited = new HashSet<>();

    /** The node of its last failover's origin; empty if it never failed over. */
    String failedNode = "";

    /** The backups from which its bitmaps certainly count. */
    final Map<Store, Base> bases = new EnumMap<>(Store.class);

    Guest(String node) {
      this.node = node;
    }

    Guest copy() {
      Guest copy = new Guest(node);
      copy.running = running;
      copy.identity = identity;
      copy.doubted.addAll(doubted);
      copy.managed = managed;
      copy.returnsTo = returnsTo;
      copy.hibernated = hibernated;
      copy.memory = memory;
      copy.disks.putAll(disks);
      copy.unused.addAll(unused);
      copy.snapshots.putAll(snapshots);
      copy.history.addAll(history);
      copy.lastSync.putAll(lastSync);
      copy.replicas.addAll(replicas);
      copy.tampered.addAll(tampered);
      copy.unreplicated.addAll(unreplicated);
      copy.inherited.addAll(inherited);
      copy.awaitingTakeover.addAll(awaitingTakeover);
      copy.failedNode = failedNode;
      copy.bases.putAll(bases);
      return copy;
    }

    void write(String key, Content.Write write) {
      memory = running ? write.pattern() : 0;
      Disk disk = disks.get(key);
      disks.put(key, new Disk(disk.id(), disk.content().with(write)));
    }

    /** The patterns that its disks ever had. */
    Set<Integer> patterns() {
      Set<Integer> patterns = new HashSet<>(inherited);
      Stream.concat(history.stream().flatMap(state -> state.disks().stream()), unused.stream())
          .distinct()
          .forEach(disk -> patterns.addAll(disk.content().patterns()));
      return patterns;
    }

    /**
     * Whether one earlier state had all of these contents.
     *
     * @param contents by the option that each disk has now
     */
    boolean had(Map<String, Content> contents) {
      List<Disk> wanted = new ArrayList<>();
      contents.forEach((key, content) -> wanted.add(new Disk(disks.get(key).id(), content)));
      return history.stream()
          .anyMatch(state ->
              wanted.stream()
                  .allMatch(disk -> state.disks().contains(disk) || state.unused().contains(disk)));
    }
  }

  final Map<Integer, Guest> guests = new TreeMap<>();
  final List<Archive> archives = new ArrayList<>();

  /** The disks that each backup in a datastore must have. */
  final Map<Store.Backup, Map<String, Disk>> backups = new TreeMap<>();

  /** The manifests that the sync's target has or had; a removed backup is not copied again. */
  final Set<String> everOffsite = new HashSet<>();

  /** The chunks that the test has damaged, and whether a verification has read them since. */
  final Map<Path, Boolean> damagedChunks = new HashMap<>();

  /**
   * Volumes that the product is documented to leave, such as the replica of {@code pvesr delete
   * --keep}.
   */
  final Set<Located> leftBehind = new HashSet<>();

  Owners owners = new Owners();

  private int lastDiskId;

  Model copy() {
    Model copy = new Model();
    guests.forEach((vmid, guest) -> copy.guests.put(vmid, guest.copy()));
    copy.archives.addAll(archives);
    copy.backups.putAll(backups);
    copy.everOffsite.addAll(everOffsite);
    copy.damagedChunks.putAll(damagedChunks);
    copy.leftBehind.addAll(leftBehind);
    copy.lastDiskId = lastDiskId;
    copy.owners = owners.copy();
    return copy;
  }

  Disk newDisk(Content content) {
    return new Disk(++lastDiskId, content);
  }

  /** Adds a new, stopped guest with copies of these disks, in place of any with that id. */
  void create(int vmid, String node, Map<String, Disk> disks) {
    Guest guest = new Guest(node);
    guest.managed = guests.containsKey(vmid) && guests.get(vmid).managed;
    disks.forEach((key, disk) -> guest.disks.put(key, newDisk(disk.content())));
    guest.identity = owners.newIdentity();
    if (guests.containsKey(vmid)) {
      owners.relate(guest.identity, guests.get(vmid).identity);
    }
    guests.put(vmid, guest);
  }

  /** Stops relying on what differs in another model that fits the cluster as well. */
  void doubt(Model other) {
    owners.doubt(other.owners);
    guests.forEach((vmid, guest) ->
        guest.snapshots.forEach((name, own) -> {
          Snapshot its = other.guests.get(vmid).snapshots.get(name);
          if (its == null
              || own.memory() != its.memory()
              || !contents(own.disks()).equals(contents(its.disks()))) {
            guest.doubted.add(name);
          }
        }));
  }

  static Map<String, Content> contents(Map<String, Disk> disks) {
    Map<String, Content> contents = new TreeMap<>();
    disks.forEach((key, disk) -> contents.put(key, disk.content()));
    return contents;
  }

  /** Appends the present state to each guest's history. Only names are taken from what is seen. */
  void record(Observation seen) {
    everOffsite.addAll(seen.manifests(Store.OFFSITE));
    seen.backups()
        .values()
        .forEach(backup -> damagedChunks.keySet().removeAll(backup.intactChunks()));
    guests.forEach((vmid, guest) -> {
      if (!guest.running && !guest.hibernated) {
        guest.memory = 0;
      }
      Map<Volume, Content> replicated = new HashMap<>();
      GuestFile file = seen.guests().get(vmid);
      if (file != null && file.disks().keySet().equals(guest.disks.keySet())) {
        seen.replicatedDisks(file)
            .forEach((key, volume) -> replicated.put(volume, guest.disks.get(key).content()));
      }
      guest.history.add(
          new State(List.copyOf(guest.disks.values()), List.copyOf(guest.unused), replicated));
    });
  }
}
