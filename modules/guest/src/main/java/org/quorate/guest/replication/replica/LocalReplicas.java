package org.quorate.guest.replication.replica;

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
import org.quorate.guest.ConfigLock;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestSettings;
import org.quorate.guest.blocks.Mirrors;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.files.CleanupNotes;
import org.quorate.guest.migration.tls.TlsDirectory;
import org.quorate.guest.replication.Basis;
import org.quorate.guest.replication.Point;
import org.quorate.guest.replication.Replica;
import org.quorate.guest.replication.Replica.Input;
import org.quorate.guest.replication.Replica.Phase;
import org.quorate.guest.replication.files.ReplicaReceiver;
import org.quorate.guest.replication.files.ReplicaRecords;
import org.quorate.guest.replication.files.Replicas;
import org.quorate.guest.replication.files.SourceTokens;
import org.quorate.guest.replication.files.StillDisks;
import org.quorate.guest.replication.nodes.Arrival;
import org.quorate.guest.replication.nodes.CopiedDisk;
import org.quorate.guest.replication.nodes.Holding;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.replication.ReplicaCatalog;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicas of other nodes' guests on this node: carries out what their sources ask for, and makes
 * them this node's disks when their guest comes here.
 */
public final class LocalReplicas {
  private static final Logger log = LoggerFactory.getLogger(LocalReplicas.class);

  /** The subject is the VM ID. The state is the phase in the replica's own record. */
  public static final OperationKind KIND =
      OperationKind.persistent("replica-update", "writing", "complete")
          .retriedEvery(Duration.ofSeconds(1));

  private final GuestSettings settings;
  private final ConfigStore store;
  private final Replicas files;
  private final ReplicaRecords holdings;
  private final StillDisks still;
  private final Storages storages;
  private final ReplicaTakeover takeover;
  private final ReplicaIntegrity integrity;
  private final CleanupNotes notes;

  /** What sources write to at the moment. */
  private final Map<VmId, ReplicaReceiver> open = new ConcurrentHashMap<>();

  /** Those whose last moment is being written into the replica. */
  private final Set<VmId> completing = ConcurrentHashMap.newKeySet();

  /** Why what had arrived was lost, until its source asks. */
  private final Map<VmId, String> losses = new ConcurrentHashMap<>();

  private final Map<VmId, ReentrantLock> turns = new ConcurrentHashMap<>();

  public LocalReplicas(GuestSettings settings, ConfigStore store, Storages storages) {
    this.settings = settings;
    this.store = store;
    this.files = new Replicas(storages, settings.node());
    this.holdings = new ReplicaRecords(settings.replicas());
    this.still = new StillDisks(settings.replicas());
    this.storages = storages;
    this.takeover = new ReplicaTakeover(settings.node(), store, storages, files, still, holdings);
    this.integrity = new ReplicaIntegrity(settings, store, storages, files, still);
    this.notes = store.catalogs().notes();
  }

  /** One thing at a time for each guest. */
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
  public Holding holding(VmId guest) throws IOException, InterruptedException {
    ReentrantLock turn = turns.computeIfAbsent(guest, id -> new ReentrantLock());
    if (turn.tryLock()) { // else it is being written or checked right now
      try {
        followNotes(guest);
        verify(guest);
      } catch (InvalidInput cannotBeRenamed) { // it stays in the record, but must not be promised
        log.warn("VM {}: {}", guest, cannotBeRenamed.getMessage());
        Holding kept = holdings.read(guest);
        return new Holding(kept.job(), kept.replica(), intact(guest, kept), kept.arriving());
      } finally {
        turn.unlock();
      }
    }
    return applying(guest);
  }

  /** The record; a recovery point that has arrived is applied, again if that failed. */
  private Holding applying(VmId guest) throws IOException {
    Holding kept = holdings.read(guest);
    if (kept.replica().phase() == Phase.COMPLETE) {
      String failure = losses.remove(guest);
      apply(guest, Optional.empty());
      if (failure != null) {
        throw new Refused(
            "node '%s' cannot update the replica of VM %s: %s"
                .formatted(settings.node(), guest, failure));
      }
    }
    return kept;
  }

  /**
   * Forgets the disks that were removed, shortened or written to. Those that still exist become
   * conflict copies, so that the guest cannot start from them.
   *
   * @throws InvalidInput if another guest uses one, so that it cannot be renamed
   */
  private void verify(VmId guest) throws IOException, InterruptedException {
    Holding kept = holdings.read(guest);
    List<CopiedDisk> intact = intact(guest, kept);
    if (intact.size() < kept.disks().size()) {
      drop(guest);
      for (CopiedDisk disk : kept.disks()) {
        if (!intact.contains(disk) && files.isAvailable(disk)) {
          files.keepAsConflict(disk.volume(), "it was modified after the last sync");
        }
      }
      Holding now = holdings.read(guest);
      holdings.write(guest, new Holding(now.job(), now.replica(), intact, List.of()));
    }
  }

  private List<CopiedDisk> intact(VmId guest, Holding kept) throws IOException {
    Optional<Point> whole = kept.replica().whole();
    if (whole.isEmpty() || kept.replica().phase() == Phase.COMPLETE) {
      return kept.disks();
    }
    if (store.read(guest).filter(ConfigLock::isMigrating).isPresent()) {
      return kept
          .disks(); // it was checked a moment ago, and the guest may have written to it since
    }
    // The QEMU and the TPM of an incoming migration have the files open.
    boolean inUse = integrity.isInUse(guest);
    List<CopiedDisk> intact = new ArrayList<>();
    for (CopiedDisk disk : kept.disks()) {
      if (inUse || integrity.isIntact(guest, whole.get(), disk)) {
        intact.add(disk);
      } else {
        log.warn("VM {}: its replica '{}' is gone or was modified", guest, disk.volume());
      }
    }
    return intact;
  }

  /** Acts on what other nodes noted while this one may have been offline. */
  private void followNotes(VmId guest) throws IOException, InterruptedException {
    NodeName node = settings.node();
    if (!notes.exist(node, guest) || integrity.isInUse(guest)) {
      return;
    }
    if (notes.isObsolete(node, guest)) {
      Replica replica = holdings.read(guest).replica();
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
      takeover.setAsideAbandoned(guest, abandoned.get(), holdings.read(guest));
      notes.clearAbandoned(node, guest);
    }
  }

  /** As {@link #followNotes(VmId)}, for all guests; one that fails does not stop the others. */
  public void followNotes() throws IOException, InterruptedException {
    for (VmId guest : notes.guests(settings.node())) {
      ReentrantLock turn = turn(guest);
      try {
        followNotes(guest);
      } catch (IOException | InvalidInput later) {
        log.warn("cannot clean up after VM {}: {}", guest, later.getMessage());
      } finally {
        turn.unlock();
      }
    }
  }

  /**
   * Makes room and listens.
   *
   * @param address this node's
   */
  public Mirrors.Peer open(Arrival arrival, String address)
      throws IOException, InterruptedException {
    VmId guest = arrival.guest();
    ReentrantLock turn = turn(guest);
    try {
      requireLeft(arrival);
      SourceTokens.requireNone(storages, settings.node(), volumes(arrival.disks()));
      followNotes(guest);
      Holding before = holdings.read(guest);
      if (before.replica().phase() == Phase.COMPLETE) {
        throw new Refused("the last copy of VM " + guest + " is still being written: ask again");
      }
      files.requireReplaceable(guest, arrival.disks());
      endWriting(guest);
      Replica replica = before.replica().step(Input.OPEN, Optional.of(arrival.point()));
      List<CopiedDisk> known = before.disks();
      // Before anything is written: what rested is nothing any more should this node crash.
      holdings.write(guest, new Holding(arrival.job(), replica, known, arrival.disks()));
      files.drop(before.arriving(), arrival.disks());
      return listen(arrival, address);
    } finally {
      turn.unlock();
    }
  }

  private void requireLeft(Arrival arrival) throws IOException {
    VmId guest = arrival.guest();
    boolean theirs =
        !arrival.source().equals(settings.node())
            && store.read(arrival.source(), guest).isPresent();
    if (!theirs || store.read(guest).isPresent()) {
      throw new Refused("VM " + guest + " is not on node '" + arrival.source() + "'");
    }
  }

  private static List<VolumeId> volumes(List<CopiedDisk> disks) {
    return disks.stream().map(CopiedDisk::volume).toList();
  }

  private Mirrors.Peer listen(Arrival arrival, String address)
      throws IOException, InterruptedException {
    ReplicaReceiver receiver = new ReplicaReceiver(settings.run());
    open.put(arrival.guest(), receiver);
    boolean listens = false;
    try (TlsDirectory identity =
        TlsDirectory.of(settings.run(), settings.nodes(), settings.node())) {
      int port = receiver.listen(address, identity);
      for (int i = 0; i < arrival.disks().size(); i++) {
        if (arrival.disks().get(i).basis() != Basis.SAME) {
          receiver.export(i, files.make(arrival.disks().get(i)));
        }
      }
      listens = true;
      return new Mirrors.Peer(address, port, settings.node().value());
    } finally {
      if (!listens) {
        drop(arrival.guest());
      }
    }
  }

  /** Ends what a source writes to, without a care for what is in it. */
  private void endWriting(VmId guest) throws IOException {
    ReplicaReceiver receiver = open.remove(guest);
    if (receiver != null) {
      receiver.close();
    }
  }

  /** Ends it, with proof that all that was written is durable. */
  private boolean close(VmId guest, List<CopiedDisk> arriving)
      throws IOException, InterruptedException {
    ReplicaReceiver receiver = open.get(guest);
    if (receiver == null) {
      return false;
    }
    receiver.confirm();
    endWriting(guest);
    files.requireRoom(arriving);
    return true;
  }

  private void drop(VmId guest) throws IOException, InterruptedException {
    endWriting(guest);
    Holding kept = holdings.read(guest);
    if (kept.replica().phase() != Phase.COMPLETE) {
      files.drop(kept.arriving(), List.of());
      note(guest, kept.with(kept.replica().step(Input.DROP, Optional.empty())));
    }
  }

  private void note(VmId guest, Holding kept) throws IOException {
    if (kept.replica().equals(Replica.NONE)) {
      holdings.remove(guest);
    } else {
      holdings.write(guest, kept);
    }
  }

  private static boolean isWriting(Holding kept, Point point) {
    Replica replica = kept.replica();
    return replica.phase() == Phase.WRITING && replica.arriving().equals(Optional.of(point));
  }

  /** Keeps what arrived for a source that broke off. */
  public void keep(VmId guest, Point point) throws IOException, InterruptedException {
    ReentrantLock turn = turn(guest);
    try {
      Holding kept = holdings.read(guest);
      if (isWriting(kept, point)) {
        boolean closed = false;
        try {
          closed = close(guest, kept.arriving());
        } finally {
          if (!closed) {
            drop(guest);
          }
        }
        if (closed) {
          note(guest, kept.with(kept.replica().step(Input.KEEP, Optional.empty())));
        }
      }
    } finally {
      turn.unlock();
    }
  }

  /** Everything has arrived: writes it into the replica, in the background. */
  public Holding complete(VmId guest, Point point) throws IOException {
    Holding kept = applying(guest);
    if (isWriting(kept, point)) {
      apply(guest, Optional.of(point));
    } else if (!kept.replica().has(point)) {
      throw new Refused(
          Objects.requireNonNullElse(losses.remove(guest), "what had arrived is lost"));
    }
    return kept;
  }

  private void apply(VmId guest, Optional<Point> sent) {
    if (completing.add(guest)) {
      Thread.ofPlatform()
          .daemon()
          .name("replica-" + guest)
          .start(
              () -> {
                ReentrantLock turn = turn(guest);
                try {
                  applyNow(guest, sent);
                } catch (IOException | RuntimeException resists) {
                  losses.put(guest, String.valueOf(resists.getMessage()));
                  log.warn("the replica of VM {}: {}", guest, resists.getMessage());
                } catch (InterruptedException stopped) {
                  Thread.currentThread().interrupt();
                } finally {
                  completing.remove(guest);
                  turn.unlock();
                }
              });
    }
  }

  /**
   * @param sent the point of which its source said that all is sent; another may be arriving by now
   */
  private void applyNow(VmId guest, Optional<Point> sent) throws IOException, InterruptedException {
    Holding kept = holdings.read(guest);
    if (sent.isPresent() && isWriting(kept, sent.get())) {
      boolean closed = false;
      try {
        closed = close(guest, kept.arriving());
      } finally {
        if (!closed) {
          drop(guest);
        }
      }
      if (!closed) {
        return;
      }
      takeover.keepIfDiverged(guest, kept);
      kept = kept.with(kept.replica().step(Input.COMPLETE, Optional.empty()));
      holdings.write(guest, kept);
    }
    if (kept.replica().phase() == Phase.COMPLETE) {
      files.apply(guest, kept.arriving(), kept.disks());
      Replica replica = kept.replica().step(Input.APPLIED, Optional.empty());
      for (VolumeId volume : volumes(kept.arriving())) {
        storages.deleteForeignReplicationSnapshots(volume);
      }
      integrity.noteFiles(guest, replica.whole().orElseThrow(), kept.arriving());
      holdings.write(guest, new Holding(kept.job(), replica, kept.arriving(), List.of()));
      losses.remove(guest);
    }
  }

  /** Removes a replica; a guest that is this node's keeps its disks. */
  public void remove(VmId guest) throws IOException, InterruptedException {
    ReentrantLock turn = turn(guest);
    try {
      if (integrity.isInUse(guest)) {
        throw new Refused("VM " + guest + " is migrating to its replica: try again afterwards");
      }
      if (store.read(guest).isEmpty()) {
        free(guest);
      }
    } finally {
      turn.unlock();
    }
  }

  private void free(VmId guest) throws IOException, InterruptedException {
    endWriting(guest);
    Holding kept = holdings.read(guest);
    List<CopiedDisk> arriving = files.available(kept.arriving());
    List<CopiedDisk> disks = files.available(kept.disks());
    if (kept.replica().phase() == Phase.COMPLETE) {
      disks.addAll(files.placed(arriving));
    }
    SourceTokens.requireNone(storages, settings.node(), volumes(disks));
    files.drop(arriving, List.of());
    for (VolumeId volume : volumes(disks)) {
      files.free(guest, volume);
    }
    holdings.remove(guest);
    still.forget(guest);
  }

  /**
   * Call before anything is done with a guest's disks on this node. If the guest has come here, its
   * replica becomes its disks, as they were at the last complete recovery point.
   */
  public void takeOver(VmId guest) throws IOException, InterruptedException {
    if (!holdings.has(guest) && !notes.exist(settings.node(), guest)) {
      return;
    }
    ReentrantLock turn = turn(guest);
    try {
      followNotes(guest);
      if (!holdings.has(guest)) {
        return;
      }
      Optional<VmConfig> config = store.read(guest);
      if (config.isEmpty()) {
        verify(guest); // a disk that is allocated next may get the name of one that is gone
        return;
      }
      if (holdings.read(guest).replica().phase() == Phase.COMPLETE) {
        applyNow(guest, Optional.empty());
      } else {
        drop(guest);
      }
      verify(guest);
      Holding kept = holdings.read(guest);
      Optional<Point> whole = kept.replica().whole();
      if (whole.isEmpty()) {
        holdings.remove(guest);
      } else {
        takeover.takeOver(guest, config.get(), kept, whole.get());
      }
    } finally {
      turn.unlock();
    }
  }

  /** What is remembered of raw disks while their guest does not run. */
  public StillDisks still() {
    return still;
  }

  /**
   * Records this node's own disks as the replica of a guest that has left.
   *
   * @return false if the guest's new node was faster and is sending a full copy
   */
  public boolean leave(VmId guest, Holding as) throws IOException {
    ReentrantLock turn = turn(guest);
    try {
      if (holdings.has(guest)) {
        return false;
      }
      holdings.write(guest, as);
      integrity.noteFiles(guest, as.replica().whole().orElseThrow(), as.disks());
      return true;
    } finally {
      turn.unlock();
    }
  }

  /** Whether this node has a replica of the guest, or what arrives of it. */
  public boolean has(VmId guest) {
    return holdings.has(guest);
  }

  /** The replicas that were being updated. Call when the daemon starts. */
  public List<Operation> detect() throws IOException {
    List<Operation> updates = new ArrayList<>();
    for (VmId guest : holdings.all()) {
      switch (holdings.read(guest).replica().phase()) {
        case WRITING -> updates.add(KIND.of(guest.toString()));
        case COMPLETE -> updates.add(KIND.of(guest.toString()).inPhase("complete"));
        case NOTHING, RESTING -> {}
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
      Phase phase = holdings.read(guest).replica().phase();
      if (phase == Phase.WRITING && !open.containsKey(guest)) { // else a new sync has begun
        drop(guest);
      } else if (phase == Phase.COMPLETE) {
        try {
          applyNow(guest, Optional.empty());
        } catch (IOException | RuntimeException failed) { // repeated when its source asks
          losses.put(guest, String.valueOf(failed.getMessage()));
          progress.warn("cannot update the replica: " + failed.getMessage());
        }
      }
      return Outcome.DONE;
    } finally {
      turn.unlock();
    }
  }
}
