package org.quorate.offsite.store;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.config.DriveKeys;
import org.quorate.offsite.store.history.Head;
import org.quorate.offsite.store.history.ReplicaHistory;
import org.quorate.offsite.store.history.ReplicaManifest;
import org.quorate.offsite.store.history.StoredPoint;
import org.quorate.offsite.visit.Visit;
import org.quorate.operations.tasks.CurrentTask;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeReservations;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.RemoteName;
import org.quorate.tree.remote.RemoteReplicas;
import org.quorate.tree.remote.ReplicaIndex;
import org.quorate.vm.config.Drive;

/**
 * Turns a recovery point into the guest. Call it with the locks of the replica and the guest held.
 *
 * <ol>
 *   <li>The heads get the point's content.
 *   <li>The manifest gives them up, and records their final names and the configuration. From here
 *       on, {@link #finish} completes the activation after a crash.
 *   <li>The volumes are renamed, and the configuration is written with a lock.
 *   <li>The manifest records that, so that nothing is done twice to a guest that may have run.
 *   <li>The lock is removed.
 * </ol>
 *
 * It frees no disk of an existing guest: those that it does not use become unused disks.
 */
record Activation(KeptReplica replica, ReplicaHistory history) {
  private static final String LOCK = "create";

  private ReplicaNode node() {
    return replica.context.node();
  }

  private Storages storages() {
    return node().storages();
  }

  private Optional<ReplicaConfig> present() throws IOException {
    return node().config(replica.type(), replica.vmid);
  }

  /**
   * Whether the guest is to stay as an earlier activation has written it. One that is still locked
   * has not run, so it stays only if it has this point. Any other may have newer data, and stays if
   * it was written for this takeover, from whichever point.
   */
  private boolean isRepeated(StoredPoint point, String takeover) throws IOException {
    ReplicaManifest.Activation activation = history.manifest().activation();
    Optional<ReplicaConfig> config = present();
    if (activation == null || config.isEmpty()) {
      return false;
    }
    return config.get().lock().equals(LOCK)
        ? activation.point().equals(point.id())
        : RemoteReplicas.fulfils(activation.takeover(), takeover);
  }

  /** Refuses what {@link #run} would refuse; it needs only the replica's lock. */
  void check(StoredPoint point, NameMapping bridges) throws IOException {

    GuestDefinition guest = history.definition(point);
    GuestVolumes<?> guests = node().guests(guest.type());
    if (present().isPresent() && guests.isRunning(replica.vmid)) {
      throw new Refused(
          Message.of(
              "remote-replica.running",
              "{guest} is running on node '{node}': stop it before you activate a recovery point",
              guests.label(replica.vmid),
              node().name()));
    }
    String lock = present().map(ReplicaConfig::lock).orElse("");
    if (!Set.of("", LOCK, ConfigLock.REPLICA, ConfigLock.SWITCHOVER).contains(lock)) {
      throw new Refused(ConfigLock.message(guest.type(), replica.vmid, lock));
    }
    for (String bridge : ReplicaConfig.of(guest).withBridges(bridges).bridges().values()) {
      if (!replica.context.hasBridge().test(bridge)) {
        throw new Refused(
            Message.of(
                "remote-replica.no-bridge",
                "node '{node}' has no bridge '{bridge}' for {guest}: create it, or map it to another one",
                node().name(),
                bridge,
                guests.label(replica.vmid)));
      }
    }
    for (StoredPoint.Disk disk : point.disks()) {
      node().requireContent(guest.type(), new StorageId(disk.storage()));
      if (!new Heads(replica, history).has(point, disk)) {
        history
            .blocks()
            .requireReadable(history.manifest().log(disk.log()), point.sequence(), disk.bytes());
      }
    }
  }

  GuestDefinition run(StoredPoint point, NameMapping bridges, String takeover, Progress progress)
      throws IOException, InterruptedException {
    finish(progress);
    GuestDefinition guest = history.definition(point);
    if (isRepeated(point, takeover)) {
      progress.line(
          "recovery point "
              + Objects.requireNonNull(history.manifest().activation()).point()
              + " is already activated, and the guest keeps its disks");
    } else {
      check(point, bridges);
      new Heads(replica, history).update(point, false, progress);
      decide(point, takeover, ReplicaConfig.of(guest).withBridges(bridges), progress);
      finish(progress);
    }
    ReplicaConfig config = present().orElseThrow();
    if (config.lock().equals(LOCK)) {
      config = config.without(ReplicaConfig.LOCK);
      node().write(replica.vmid, config);
    }
    replica.publish(history.manifest());
    return guest.withConfig(replica.vmid, config.current().text());
  }

  private void decide(StoredPoint point, String takeover, ReplicaConfig sent, Progress progress)
      throws IOException {
    ReplicaManifest manifest = history.manifest();
    Optional<ReplicaConfig> old = present();
    Set<VolumeId> oldVolumes =
        old.isPresent() ? named(node().guests(sent.type()), old.get()) : Set.of();
    List<VolumeId> taken = new ArrayList<>(oldVolumes);
    Map<String, String> renames = new TreeMap<>();
    ReplicaConfig config = withoutAbsentDisks(point, sent, old, progress);
    for (StoredPoint.Disk disk : point.disks()) {
      Head head = Objects.requireNonNull(manifest.log(disk.log()).head());
      VolumeId volume =
          head.borrowed()
              ? head.id()
              : node().freeName(head.id().storage(), replica.vmid, disk.format(), taken);
      taken.add(volume);
      renames.put(head.volume(), volume.toString());
      config = config.withDisk(disk.key(), volume, disk.bytes());
    }
    config = Media.of(node(), replica.vmid, config);
    if (!point.last() || !manifest.newest().orElseThrow().equals(point)) {
      config = config.withNewGeneration();
    }
    if (old.isPresent()) {
      config = withRemains(withExcluded(config, old.get(), progress), old.get(), progress);
    }
    config = config.withBootableOrder();
    history.commit(
        manifest
            .withLogs(manifest.logs().stream().map(disk -> disk.withHead(null)).toList())
            .withOldGuest(null)
            .withActivation(
                new ReplicaManifest.Activation(
                    point.id(), takeover, config.text(), renames, false)));
  }

  private static <C extends GuestConfig> Set<VolumeId> named(
      GuestVolumes<C> guests, ReplicaConfig config) {
    return guests.named(guests.store().parse(config.text()));
  }

  /** A disk that is not replicated is the one that the guest left here, if there is one. */
  private ReplicaConfig withoutAbsentDisks(
      StoredPoint point, ReplicaConfig sent, Optional<ReplicaConfig> old, Progress progress)
      throws IOException {
    Set<String> absent = new TreeSet<>(sent.disks().keySet());
    point.disks().forEach(disk -> absent.remove(disk.key()));
    Set<VolumeId> heads =
        history.manifest().logs().stream()
            .flatMap(disk -> Stream.ofNullable(disk.head()))
            .map(Head::id)
            .collect(Collectors.toSet());
    ReplicaConfig config = sent;
    for (String key : absent) {
      VolumeId left = old.map(one -> one.disks().get(key)).orElse(null);
      if (left != null && !heads.contains(left) && exists(left)) {
        config = config.with(key, old.orElseThrow().file().get(key).orElseThrow());
      } else {
        config = config.without(key);
        progress.line(key + " is not replicated, and is left out");
      }
    }
    return config;
  }

  /** What the guest left here with {@code replicate=0} is in no recovery point's configuration. */
  private ReplicaConfig withExcluded(ReplicaConfig config, ReplicaConfig old, Progress progress) {
    ReplicaConfig result = config;
    for (Map.Entry<String, String> option : old.excluded().entrySet()) {
      String key = option.getKey();
      VolumeId volume = old.disks().get(key);
      if (result.file().get(key).isEmpty() && (volume == null || exists(volume))) {
        result = result.with(key, option.getValue());
      } else if (!result.file().get(key).equals(Optional.of(option.getValue()))) {
        progress.warn("the former " + key + " is not attached again: " + option.getValue());
      }
    }
    return result;
  }

  /** A volume on a storage that cannot be asked may exist. */
  private boolean exists(VolumeId volume) {
    try {
      return storages().mayExist(volume);
    } catch (InvalidInput noStorage) {
      return false;
    }
  }

  /**
   * Keeps the old cloud-init drive, the other old disks as unused, and its snapshots if they are
   * whole.
   */
  private ReplicaConfig withRemains(ReplicaConfig config, ReplicaConfig old, Progress progress) {
    ReplicaConfig result = config;
    for (Drive seed : old.drives().stream().filter(Drive::isSeed).toList()) {
      for (Drive drive : config.drives().stream().filter(Drive::isSeed).toList()) {
        result = result.withDisk(drive.key(), seed.volume().orElseThrow(), Drive.SEED_SIZE.bytes());
      }
    }
    boolean whole = true;
    for (Map.Entry<String, VolumeId> disk : old.disks().entrySet()) {
      if (DriveKeys.UNUSED.matcher(disk.getKey()).matches()
          && result.file().get(disk.getKey()).isEmpty()
          && exists(disk.getValue())) {
        result = result.with(disk.getKey(), disk.getValue().toString());
      }
    }
    for (VolumeId volume : old.disks().values()) {
      if (!exists(volume)) {
        whole &= !old.replicatedDisks().containsValue(volume);
      } else if (!result.disks().containsValue(volume)) {
        result = result.withUnused(volume);
        progress.line("'" + volume + "' is kept as an unused disk");
      }
    }
    if (old.file().snapshots().isEmpty()) {
      return result;
    } else if (!whole) {
      progress.warn(
          "the snapshots "
              + String.join(", ", old.file().snapshots())
              + " can no longer be rolled back: their data stays in the conflict copies of the old disks");
      for (VolumeId volume : named(node().guests(old.type()), old)) {
        if (!named(node().guests(old.type()), result).contains(volume)
            && volume.owner().equals(Optional.of(replica.vmid))
            && exists(volume)) {
          progress.line("'" + volume + "' is no longer used; 'pvesm free' removes it");
        }
      }
      return result;
    }
    return result.withSnapshotsOf(old);
  }

  /** Completes an activation that the manifest records; it leaves the guest locked. */
  void finish(Progress progress) throws IOException, InterruptedException {
    ReplicaManifest.Activation activation = history.manifest().activation();
    if (activation == null || activation.done()) {
      return;
    }
    // No configuration has the final names until the end.
    List<VolumeId> names = activation.renames().values().stream().map(VolumeId::parse).toList();
    try (VolumeReservations.Hold held = storages().reservations().hold(CurrentTask.upid(), names)) {
      finish(activation, progress);
    }
  }

  private void finish(ReplicaManifest.Activation activation, Progress progress)
      throws IOException, InterruptedException {
    GuestDefinition guest = history.definition(replica.point(history, activation.point()));
    ReplicaConfig config = ReplicaConfig.parse(guest.type(), activation.config());
    for (Map.Entry<String, String> name : activation.renames().entrySet()) {
      history.guard().check();
      VolumeId volume = VolumeId.parse(name.getValue());
      if (!name.getKey().equals(name.getValue())) {
        var renamed = storages().renamed(VolumeId.parse(name.getKey()), volume);
      }
      node().prepare(guest.type(), volume);
    }
    for (Drive drive : config.drives()) {
      if (drive.isSeed()) {
        VolumeId id = drive.volume().orElseThrow();
        var seed =
            storages()
                .seed(id.storage(), replica.vmid, DirectoryLayout.format(id), Drive.SEED_SIZE);
      }
    }
    ConfigStore<?> store = node().guests(guest.type()).store();
    store.catalogs().retire(replica.vmid); // replicas within this cluster have the old content
    store.rules(replica.vmid).set(Media.rules(guest));
    ReplicaIndex index = replica.index();
    Visit.of(
            index.guest(),
            guest.sender(),
            config.placement(),
            replica.context.wayBack().to(new RemoteName(index.remote())))
        .write(node().etcPve(), replica.vmid);
    boolean hadCopy = present().isPresent();
    node().write(replica.vmid, config.with(ReplicaConfig.LOCK, LOCK));
    if (!hadCopy) {
      store.identities().arrived(replica.vmid, guest.sender().guest());
    }
    history.commit(
        history
            .manifest()
            .withActivation(
                new ReplicaManifest.Activation(
                    activation.point(), activation.takeover(), "", Map.of(), true)));
    progress.line(
        "recovery point " + activation.point() + " is now " + guest.type().label(replica.vmid));
  }
}
