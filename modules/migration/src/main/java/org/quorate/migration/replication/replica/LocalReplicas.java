package org.quorate.migration.replication.replica;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.changes.SavedBitmaps;
import org.quorate.blocks.changes.StoppedDiskTracker;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.blocks.stream.StreamEndpoint;
import org.quorate.blocks.stream.StreamTls;
import org.quorate.container.files.ContainerPaths;
import org.quorate.container.volume.ContainerMounts;
import org.quorate.container.volume.ContainerVolumes;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.files.CleanupNotes;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.guest.volume.NodeReplicas;
import org.quorate.migration.replication.Replica;
import org.quorate.migration.replication.Replica.Phase;
import org.quorate.migration.replication.files.ReplicaRecords;
import org.quorate.migration.replication.files.Replicas;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.migration.replication.files.SourceTokens;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.nodes.SyncRequest;
import org.quorate.model.GuestType;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.tree.replication.ReplicaCatalog;
import org.quorate.vm.files.VmConfigStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of other nodes' guests on this node. Serves the requests of their sources, and
 * promotes a replica when its guest comes here.
 */
public final class LocalReplicas implements NodeReplicas {
  private static final Logger log = LoggerFactory.getLogger(LocalReplicas.class);

  /** The subject is the VM ID. The state is the phase in the replica's own record. */
  public static final OperationKind KIND =
      OperationKind.persistent("replica-update", "writing", "complete")
          .retriedEvery(Duration.ofSeconds(1));

  private final GuestSettings settings;
  private final ReplicatedGuests store;
  private final Replicas files;
  private final ReplicaRecords replicaRecords;
  private final StoppedDiskTracker still;
  private final SavedBitmaps savedBitmaps;
  private final Storages storages;
  private final ReplicaTakeover takeover;

  /** Replaced once, when the daemon is wired. */
  private volatile Consumer<String> dataLoss = _ -> {};

  private final ReplicaIntegrity integrity;
  private final IncomingSyncs syncs;
  private final ReplicaPromotion promotion;
  private final CleanupNotes notes;

  /** The guests whose latest recovery point is being applied to the replica. */
  private final Set<VmId> completing = ConcurrentHashMap.newKeySet();

  /** Why received data was lost; kept until the source asks. */
  private final Map<VmId, Message> losses = new ConcurrentHashMap<>();

  private final Map<VmId, ReentrantLock> turns = new ConcurrentHashMap<>();

  public LocalReplicas(GuestSettings settings, VmConfigStore vms, Storages storages) {
    this.settings = settings;
    this.store = new ReplicatedGuests(vms);
    this.files = new Replicas(storages, settings.node());
    this.replicaRecords = new ReplicaRecords(settings.replicas());
    this.still = new StoppedDiskTracker(settings.replicas());
    this.savedBitmaps = new SavedBitmaps(settings.run());
    this.storages = storages;
    this.takeover =
        new ReplicaTakeover(
            settings.node(),
            store,
            storages,
            files,
            still,
            replicaRecords,
            new ContainerVolumes(
                storages, new ContainerMounts(ContainerPaths.of(settings), storages)));
    this.integrity = new ReplicaIntegrity(settings, vms, storages, files, still);
    this.syncs =
        new IncomingSyncs(settings, store, storages, files, replicaRecords, integrity, takeover);
    this.promotion =
        new ReplicaPromotion(settings, store, files, replicaRecords, integrity, syncs, takeover);
    this.notes = store.catalogs().notes();
  }

  /** Serializes the operations on each guest's replica. */
  private ReentrantLock turn(VmId guest) {
    ReentrantLock turn = turns.computeIfAbsent(guest, id -> new ReentrantLock());
    turn.lock();
    return turn;
  }

  /**
   * What this node has of a guest, without the disks that are gone from its storages.
   *
   * @throws Refused if the last recovery point cannot be written into the replica
   */
  public ReplicaInventory holding(VmId guest) throws IOException, InterruptedException {
    ReentrantLock turn = turns.computeIfAbsent(guest, id -> new ReentrantLock());
    if (turn.tryLock()) { // else it is being written or checked right now
      try {
        followNotes(guest);
        promotion.abandon(guest);
        syncs.verify(guest);
      } catch (InvalidInput cannotBeRenamed) { // it stays in the record, but must not be promised
        log.warn("VM {}: {}", guest, ErrorText.describe(cannotBeRenamed));
        ReplicaInventory kept = replicaRecords.read(guest);
        return new ReplicaInventory(
            kept.job(), kept.replica(), syncs.intact(guest, kept), kept.arriving());
      } finally {
        turn.unlock();
      }
    }
    return applying(guest);
  }

  /** The record; a recovery point that has arrived is applied, again if that failed. */
  private ReplicaInventory applying(VmId guest) throws IOException {
    ReplicaInventory kept = replicaRecords.read(guest);
    if (kept.replica().phase() == Phase.COMPLETE) {
      Message failure = losses.remove(guest);
      apply(guest, Optional.empty());
      if (failure != null) {
        throw new Refused(
            Message.of(
                "replica.update-failed",
                "node '{node}' cannot update the replica of {guest}: {failure}",
                settings.node(),
                store.label(guest),
                failure));
      }
    }
    return kept;
  }

  /** Acts on what other nodes noted while this one may have been offline. */
  private void followNotes(VmId guest) throws IOException, InterruptedException {
    NodeName node = settings.node();
    if (!notes.exist(node, guest) || integrity.isInUse(guest)) {
      return;
    }
    // The replica may be a later guest's, whose next sync rewrites a damaged catalog.
    if (notes.isObsolete(node, guest) && !store.catalogs().isDamaged(guest)) {
      Replica replica = replicaRecords.read(guest).replica();
      Optional<ReplicaCatalog> current = store.catalogs().read(guest);
      if (replica
          .whole()
          .or(replica::arriving)
          .flatMap(point -> current.flatMap(catalog -> catalog.point(node, point.id())))
          .isEmpty()) {
        free(guest);
      }
      notes.clearObsolete(node, guest);
    }
    Optional<CleanupNotes.Abandoned> abandoned = notes.abandoned(node, guest);
    if (abandoned.isPresent()) {
      savedBitmaps.discard(guest);
      takeover.setAsideAbandoned(guest, abandoned.get(), replicaRecords.read(guest));
      notes.clearAbandoned(node, guest);
    }
  }

  /** If the notes cannot be listed, {@link #followNotes()} reports why. */
  public boolean mayHaveNotes() {
    try {
      return !notes.guests(settings.node()).isEmpty();
    } catch (IOException unknown) {
      return true;
    }
  }

  /** As {@link #followNotes(VmId)}, for all guests; one that fails does not stop the others. */
  public void followNotes() throws IOException, InterruptedException {
    for (VmId guest : notes.guests(settings.node())) {
      ReentrantLock turn = turn(guest);
      try {
        followNotes(guest);
      } catch (IOException | InvalidInput later) {
        log.warn(
            "cannot clean up the replication data of VM {}: {}", guest, ErrorText.describe(later));
      } finally {
        turn.unlock();
      }
    }
  }

  /**
   * Allocates space and listens.
   *
   * @param address this node's
   */
  public Mirrors.Peer open(SyncRequest arrival, String address)
      throws IOException, InterruptedException {
    VmId guest = arrival.guest();
    ReentrantLock turn = turn(guest);
    try {
      begin(arrival, GuestType.VM);
      return syncs.listen(arrival, address);
    } finally {
      turn.unlock();
    }
  }

  /** As {@link #open}, for the mirrors of a live migration whose QEMU waits on this node. */
  public Mirrors.Peer openMirrors(SyncRequest arrival, String address)
      throws IOException, InterruptedException {
    ReentrantLock turn = turn(arrival.guest());
    try {
      promotion.requireWaiting(arrival);
      begin(arrival, GuestType.VM);
      promotion.prepare(arrival);
      return syncs.listenForMirrors(arrival, address);
    } finally {
      turn.unlock();
    }
  }

  /** As {@link #open}, for a container. */
  public StreamEndpoint openStream(SyncRequest arrival, String address, StreamTls tls)
      throws IOException, InterruptedException {
    ReentrantLock turn = turn(arrival.guest());
    try {
      begin(arrival, GuestType.CONTAINER);
      return syncs.listen(arrival, address, tls);
    } finally {
      turn.unlock();
    }
  }

  private void begin(SyncRequest arrival, GuestType type) throws IOException, InterruptedException {
    VmId guest = arrival.guest();
    requireLeft(arrival, type);
    SourceTokens.requireNone(storages, settings.node(), volumes(arrival.disks()));
    followNotes(guest);
    promotion.abandon(guest);
    losses.remove(guest); // the source of the last sync may have given up before it was recorded
    syncs.begin(arrival, type);
  }

  private void requireLeft(SyncRequest arrival, GuestType type) throws IOException {
    VmId guest = arrival.guest();
    boolean theirs =
        !arrival.source().equals(settings.node())
            && store
                .read(arrival.source(), guest)
                .filter(config -> config.type() == type)
                .isPresent();
    if (!theirs || store.read(guest).isPresent()) {
      throw new Refused(
          Message.of(
              "replication.not-on-source",
              "{guest} is not on node '{source}'",
              type.label(guest),
              arrival.source()));
    }
  }

  private static List<VolumeId> volumes(List<ReplicaDisk> disks) {
    return disks.stream().map(ReplicaDisk::volume).toList();
  }

  /** Keeps the received data of an interrupted sync. */
  public void keep(VmId guest, SyncPoint point) throws IOException, InterruptedException {
    ReentrantLock turn = turn(guest);
    try {
      syncs.keep(guest, point);
    } finally {
      turn.unlock();
    }
  }

  /**
   * Applies a completely received recovery point to the replica, in the background. A point that
   * was mirrored is confirmed at once and has nothing to merge: its guest is paused and waits.
   */
  public ReplicaInventory complete(VmId guest, SyncPoint point) throws IOException {
    if (syncs.isMirrored(guest)) {
      ReentrantLock turn = turn(guest);
      try {
        ReplicaInventory mirrored = syncs.confirmMirrors(guest, point);
        if (mirrored.replica().has(point)) {
          return mirrored;
        }
      } finally {
        turn.unlock();
      }
    }
    ReplicaInventory kept = applying(guest);
    if (IncomingSyncs.isWriting(kept, point)) {
      apply(guest, Optional.of(point));
    } else if (!kept.replica().has(point)) {
      throw new Refused(
          Objects.requireNonNullElse(
              losses.remove(guest),
              Message.of(
                  "replication.received-data-lost",
                  "the target node lost the data that it had received for this sync")));
    }
    return kept;
  }

  private void apply(VmId guest, Optional<SyncPoint> sent) {
    if (completing.add(guest)) {
      Thread.ofPlatform()
          .daemon()
          .name("replica-" + guest)
          .start(() -> {
            ReentrantLock turn = turn(guest);
            try {
              applyNow(guest, sent);
            } catch (IOException | RuntimeException resists) {
              losses.put(guest, ErrorText.message(resists));
              log.warn("replica of VM {}: {}", guest, ErrorText.describe(resists));
            } catch (InterruptedException stopped) {
              Thread.currentThread().interrupt();
            } finally {
              completing.remove(guest);
              turn.unlock();
            }
          });
    }
  }

  private void applyNow(VmId guest, Optional<SyncPoint> sent)
      throws IOException, InterruptedException {
    if (syncs.apply(guest, sent)) {
      losses.remove(guest);
    }
  }

  ReplicaInventory record(VmId guest) throws IOException {
    return replicaRecords.read(guest);
  }

  /** The node that a sync in this phase depends on: the guest's, until all data has arrived. */
  NodeName writer(VmId guest, Phase phase) throws IOException {
    return phase == Phase.WRITING
        ? store.vms().everywhere().getOrDefault(guest, settings.node())
        : settings.node();
  }

  /** Discards the sync of a source that is offline. If it returns, it is told of the loss. */
  void abandon(VmId guest) throws IOException, InterruptedException {
    ReentrantLock turn = turn(guest);
    try {
      syncs.drop(guest);
    } finally {
      turn.unlock();
    }
  }

  /** Removes a replica; a guest that is this node's keeps its disks. */
  public void remove(VmId guest) throws IOException, InterruptedException {
    ReentrantLock turn = turn(guest);
    try {
      if (integrity.isInUse(guest)) {
        throw new Refused(
            Message.of(
                "replication.migrating-to-target",
                "VM {guest} is being migrated to the node that holds its replica: try again afterwards",
                guest));
      }
      if (store.read(guest).isEmpty()) {
        free(guest);
      }
    } finally {
      turn.unlock();
    }
  }

  private void free(VmId guest) throws IOException, InterruptedException {
    syncs.endWriting(guest);
    if (replicaRecords.isPromoted(guest) && store.read(guest).isEmpty()) {
      replicaRecords.demote(guest);
    }
    ReplicaInventory kept = replicaRecords.read(guest);
    List<ReplicaDisk> arriving = files.available(kept.arriving());
    List<ReplicaDisk> disks = files.available(kept.disks());
    if (kept.replica().phase() == Phase.COMPLETE) {
      for (ReplicaDisk placed : files.placed(arriving)) {
        if (!Replicas.contains(disks, placed.volume())) {
          disks.add(placed);
        }
      }
    }
    SourceTokens.requireNone(storages, settings.node(), volumes(disks));
    if (kept.replica().phase() == Phase.COMPLETE) {
      // Without its incoming data, the point would count as applied, and any volume as placed.
      Replica discarded =
          new Replica(Optional.of(SyncPoint.DISCARDED), kept.replica().arriving(), Phase.WRITING);
      replicaRecords.write(
          guest, new ReplicaInventory(kept.job(), discarded, disks, arriving, kept.legacySync()));
    }
    files.drop(kept, arriving, List.of());
    for (VolumeId volume : volumes(disks)) {
      files.free(guest, volume);
    }
    replicaRecords.remove(guest);
    still.forget(guest);
  }

  /**
   * As {@link #takeOver}, right before a live migration resumes the guest here. Of a mirrored
   * recovery point it does only what must precede the guest's first write; the next {@link
   * #takeOver} does the rest.
   */
  public void promote(VmId guest) throws IOException, InterruptedException {
    ReentrantLock turn = turn(guest);
    try {
      if (!promotion.begin(guest)) {
        takeOver(guest);
      }
    } finally {
      turn.unlock();
    }
  }

  /** Sets the receiver of a message for each failover to a replica that may lack writes. */
  public void onDataLoss(Consumer<String> receiver) {
    dataLoss = receiver;
  }

  /** The recorded state of stopped guests' raw disks. */
  public StoppedDiskTracker still() {
    return still;
  }

  /**
   * Records this node's own disks as the replica of a guest that has left.
   *
   * @return false if the guest's new node was faster and is sending a full copy
   */
  public boolean leave(VmId guest, ReplicaInventory as) throws IOException {
    ReentrantLock turn = turn(guest);
    try {
      if (replicaRecords.has(guest)) {
        return false;
      }
      replicaRecords.write(guest, as);
      integrity.noteFiles(guest, as.replica().whole().orElseThrow(), as.disks());
      return true;
    } finally {
      turn.unlock();
    }
  }

  /** Whether the volume is part of this node's replica of the guest. */
  public boolean contains(VmId guest, VolumeId volume) throws IOException {
    ReplicaInventory kept = replicaRecords.read(guest);
    return Stream.concat(kept.disks().stream(), kept.arriving().stream())
        .anyMatch(disk -> disk.volume().isSameAs(volume));
  }

  /** The replicas that were being updated. Call when the daemon starts. */
  public List<Operation> detect() throws IOException {
    List<Operation> updates = new ArrayList<>();
    for (VmId guest : replicaRecords.all()) {
      Operation update = KIND.of(guest.toString());
      try {
        switch (replicaRecords.read(guest).replica().phase()) {
          case WRITING -> updates.add(update);
          case COMPLETE -> updates.add(update.inPhase("complete"));
          case NOTHING, RESTING -> {}
        }
      } catch (IOException unreadable) {
        updates.add(update); // the recovery reads it again and reports the error
      }
    }
    return updates;
  }

  /**
   * Recovers {@link #KIND}: discards an incomplete sync and applies a complete one. Call when the
   * QEMU tools of the previous daemon have ended.
   */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    VmId guest = VmId.parse(operation.subject());
    ReentrantLock turn = turn(guest);
    try {
      Phase phase = replicaRecords.read(guest).replica().phase();
      if (phase == Phase.WRITING && !syncs.isOpen(guest)) { // else a new sync has begun
        syncs.drop(guest);
      } else if (phase == Phase.COMPLETE) {
        try {
          applyNow(guest, Optional.empty());
        } catch (IOException | RuntimeException failed) { // repeated when its source asks
          losses.put(guest, ErrorText.message(failed));
          progress.warn("cannot update the replica: " + ErrorText.describe(failed));
        }
      }
      return Outcome.DONE;
    } finally {
      turn.unlock();
    }
  }

  @Override
  public void takeOver(VmId guest) throws IOException, InterruptedException {
    savedBitmaps.discard(guest);
    takeOverToRead(guest);
    store.catalogs().markInUse(guest);
  }

  @Override
  public void takeOverToRead(VmId guest) throws IOException, InterruptedException {
    if (!replicaRecords.has(guest)
        && !replicaRecords.isPromoted(guest)
        && !notes.exist(settings.node(), guest)) {
      return;
    }
    ReentrantLock turn = turn(guest);
    try {
      followNotes(guest);
      promotion.finish(guest);
      if (!replicaRecords.has(guest)) {
        return;
      }
      Optional<? extends GuestConfig> config = store.read(guest);
      if (config.isEmpty()) {
        syncs.verify(guest); // a disk that is allocated next may get the name of one that is gone
        return;
      }
      if (replicaRecords.read(guest).replica().phase() == Phase.COMPLETE) {
        applyNow(guest, Optional.empty());
      } else {
        syncs.drop(guest);
      }
      syncs.verify(guest);
      ReplicaInventory kept = replicaRecords.read(guest);
      Optional<SyncPoint> whole = kept.replica().whole();
      if (whole.isEmpty()) {
        replicaRecords.remove(guest);
      } else {
        takeover.takeOver(guest, config.get(), kept, whole.get(), dataLoss);
      }
    } finally {
      turn.unlock();
    }
  }

  @Override
  public boolean has(VmId guest) {
    return replicaRecords.has(guest);
  }

  @Override
  public SavedBitmaps savedBitmaps() {
    return savedBitmaps;
  }

  @Override
  public List<VolumeId> arriving(VmId guest) throws IOException {
    return replicaRecords.read(guest).arriving().stream().map(ReplicaDisk::volume).toList();
  }
}
