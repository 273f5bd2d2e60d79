package org.quorate.migration.replication.source;

import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.quorate.blocks.Mirrors;
import org.quorate.blocks.changes.SavedBitmaps;
import org.quorate.blocks.changes.SyncPoint;
import org.quorate.blocks.stream.StreamEndpoint;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.LockOwners;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.nodes.ClusterPeers;
import org.quorate.migration.nodes.TransferNetworks;
import org.quorate.migration.nodes.TransferRoute;
import org.quorate.migration.replication.SyncRound;
import org.quorate.migration.replication.files.ReplicatedGuests;
import org.quorate.migration.replication.loss.LocalDataSurvey;
import org.quorate.migration.replication.loss.ReplicaRecovery;
import org.quorate.migration.replication.nodes.ReplicaDisk;
import org.quorate.migration.replication.nodes.ReplicaHost;
import org.quorate.migration.replication.nodes.ReplicaInventory;
import org.quorate.migration.replication.nodes.SyncRequest;
import org.quorate.migration.replication.replica.IncompleteFailover;
import org.quorate.migration.replication.replica.LocalReplicas;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.DiskSharing;
import org.quorate.storage.usage.Reference;
import org.quorate.tree.replication.GuestReplicas;
import org.quorate.tree.replication.LocalDisks;
import org.quorate.tree.replication.ReplicaCatalog;

/** Replicates guests' disks to other nodes periodically, and receives replicas from them. */
public final class Replication {
  static final Message PASSED =
      Message.of(
          "replication.interrupted",
          "replication was interrupted by another operation on the VM and resumes later");

  /** An operation that holds the lock longer than this is likely to run much longer. */
  private static final Duration LOCK_WAIT = Duration.ofMillis(100);

  /** A sync to a remote releases the lock within seconds. */
  private static final Duration YIELD_WAIT = Duration.ofSeconds(30);

  private final GuestSettings settings;
  private final ReplicatedGuests store;
  private final Storages storages;
  private final GuestLocks locks;
  private final GuestLocker locker;
  private final LocalReplicas localReplicas;
  private final ReplicaCleanup replicaCleanup;
  private final ReplicaSource.Factory replicaSourceFactory;
  private final ClusterPeers cluster;

  public Replication(
      GuestSettings settings,
      ReplicatedGuests store,
      Storages storages,
      GuestLocks locks,
      GuestLocker locker,
      LocalReplicas localReplicas,
      ReplicaCleanup replicaCleanup,
      ReplicaSource.Factory replicaSourceFactory,
      ClusterPeers cluster) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.locks = locks;
    this.locker = locker;
    this.localReplicas = localReplicas;
    this.replicaCleanup = replicaCleanup;
    this.replicaSourceFactory = replicaSourceFactory;

    this.cluster = cluster;
  }

  /**
   * The options of a sync.
   *
   * @param job distinguishes the replicas of a guest
   * @param bytesPerSecond the bandwidth limit; 0 for none
   * @param network the CIDR of the network to use; empty for the cluster's
   * @param there whether the other node still responds
   * @param migrating whether it is part of a migration, which yields to no other operation and
   *     itself copies the disks that cannot be replicated
   * @param still whether the guest is paused or stopped throughout the sync
   * @param inPlace whether the other node has the replica's files open, so that they must not be
   *     replaced
   */
  public record Request(
      VmId guest,
      NodeName target,
      int job,
      long bytesPerSecond,
      Optional<String> network,
      BooleanSupplier there,
      boolean migrating,
      boolean still,
      boolean inPlace) {}

  /**
   * Syncs the guest's replica on another node.
   *
   * @param job distinguishes the replicas of a guest
   * @param bytesPerSecond the bandwidth limit; 0 for none
   * @param network the CIDR of the network to use; empty for the cluster's
   * @return the new recovery point; empty if the guest is busy with another operation, and the sync
   *     will resume later
   * @throws IOException if the replica is still at an earlier point
   */
  public Optional<SyncPoint> copy(
      VmId vmid,
      int job,
      NodeName target,
      long bytesPerSecond,
      Optional<String> network,
      Progress progress)
      throws IOException, InterruptedException {
    // An unresponsive node must not block other operations on the guest.
    var there = cluster.replicas(target).holding(vmid);
    try (TransferRoute route =
        cluster.route(target, network, TransferRoute.Purpose.REPLICATION, progress)) {
      return sync(
          vmid,
          job,
          target,
          route.bytesPerSecond(bytesPerSecond),
          route.network(network),
          progress);
    }
  }

  private Optional<SyncPoint> sync(
      VmId vmid,
      int job,
      NodeName target,
      long bytesPerSecond,
      Optional<String> network,
      Progress progress)
      throws IOException, InterruptedException {
    GuestLocks.Held held;
    boolean remote = replicaSourceFactory.lockWaiters().isYielding(vmid);
    try (Closeable preempted = remote ? preempt(vmid) : null) {
      held = lockToRead(vmid, remote ? YIELD_WAIT : LOCK_WAIT, progress);
    }
    if (held == null) {
      return Optional.empty();
    }
    try {
      boolean running = isInUse(vmid);
      var unused =
          catalogs().change(vmid, running ? ReplicaCatalog::inUse : ReplicaCatalog::atRest);
      // Afterwards, because a guest that starts from now on ends the rest itself.
      if (!running && isUsedByAnotherGuest(vmid)) {
        catalogs().markInUse(vmid);
      }
    } catch (IOException | InterruptedException | RuntimeException failed) {
      held.close();
      throw failed;
    }
    Request request =
        new Request(
            vmid,
            target,
            job,
            bytesPerSecond,
            network,
            () -> cluster.online().contains(target),
            false,
            false,
            false);
    ReplicaSource source =
        replicaSourceFactory.create(request, cluster.replicas(target), held, progress);
    SyncRound end = source.run();
    if (end.stage() == SyncRound.Stage.WHOLE) {
      // A note that is left would later apply to other disks.
      catalogs().notes().clearAbandoned(target, vmid);
      for (ReplicaDisk disk : source.copied()) {
        storages.deleteForeignReplicationSnapshots(disk.volume());
      }
      return Optional.of(source.point());
    }
    if (end.reason().equals(PASSED)) {
      progress.line(passed(vmid));
      return Optional.empty();
    }
    throw new ExplainedIOException(end.reason());
  }

  /**
   * Locks a guest for a sync, without making any other operation yield.
   *
   * @return null if the guest is busy or has left this node; the log says which
   */
  public GuestLocks.@Nullable Held lockToRead(VmId vmid, Duration wait, Progress progress)
      throws IOException, InterruptedException {
    GuestLocks.Held held = locks.takeToSync(vmid, wait);
    if (held == null) {
      progress.line(
          locker.holds().contains(vmid)
              ? store.label(vmid) + " is held: replication waits until it has resumed"
              : locker
                  .holder(vmid)
                  .map(task ->
                      store.label(vmid) + " is locked: replication waits for " + task.phrase())
                  .orElse(passed(vmid)));
      return null;
    }
    boolean begun = false;
    String lock;
    try {
      if (!store.local().contains(vmid)) {
        progress.line(
            "guest " + vmid + " has left this node: the job continues on the node that has it");
        return null;
      }
      localReplicas.takeOverToRead(vmid);
      locker.prepare(vmid);
      GuestConfig config = store.require(vmid);
      if (ConfigLock.isRestoring(config)) {
        progress.line(store.label(vmid) + " is locked: replication waits for its live restore");
        return null;
      }
      lock = config.get("lock").orElse(ConfigLock.ROLLBACK);
      begun =
          (config.get("lock").isEmpty() || ConfigLock.isSwitchingOver(config))
              && ConfigLock.unfinishedRollback(config).isEmpty();
    } finally {
      if (!begun) {
        held.close();
      }
    }
    if (!begun) {
      progress.line(
          store.label(vmid)
              + " is locked: replication waits for "
              + LockOwners.describe(vmid, lock)
                  .map(Message::text)
                  .orElse("the removal of the lock '" + lock + "', which no task holds"));
      return null;
    }
    return held;
  }

  /** Refuses if a volume here is not the disk that the guest had. Call with its lock held. */
  public void requireOwnDisks(VmId vmid) throws IOException, InterruptedException {
    if (localReplicas.has(vmid)) {
      throw new Refused(IncompleteFailover.advice(store.type(vmid), vmid));
    }
    var unused = replicaSourceFactory.lostDisks().beforeSync(vmid, false);
  }

  /** Whether this node may be writing to the guest's disks. */
  public boolean isInUse(VmId vmid) throws IOException, InterruptedException {
    return replicaSourceFactory.disks(store.type(vmid)).isInUse(vmid);
  }

  private boolean isUsedByAnotherGuest(VmId vmid) throws IOException, InterruptedException {
    LocalDisks local = catalogs().lookup().disks(store.require(vmid).text());
    List<String> volumes = local.disks().stream().map(LocalDisks.Disk::volume).toList();
    for (Reference other :
        new DiskSharing(settings.nodes(), vmid).among(volumes, store.local()::contains)) {
      if (locks.isBusy(other.guest()) || isInUse(other.guest())) {
        return true;
      }
    }
    return false;
  }

  /** Makes the guest's syncs yield, as they do to another operation, until the result is closed. */
  public Closeable preempt(VmId vmid) {
    replicaSourceFactory.lockWaiters().ask(vmid);
    return () -> replicaSourceFactory.lockWaiters().got(vmid);
  }

  /** As {@link SavedBitmaps#offer}. */
  public Closeable offerSavedBitmaps(VmId vmid) {
    return localReplicas.savedBitmaps().offer(vmid);
  }

  /** As {@link LocalReplicas#onDataLoss}. */
  public void onDataLoss(Consumer<String> receiver) {
    localReplicas.onDataLoss(receiver);
  }

  /** The log line of a sync that has yielded. */
  public String passed(VmId vmid) {
    return store.type(vmid) == GuestType.VM
        ? PASSED.text()
        : PASSED.text().replace("the VM", "the container");
  }

  /** A new survey of this node's local storages. */
  public LocalDataSurvey survey() {
    return new LocalDataSurvey(settings, store, storages, locks);
  }

  public ReplicaRecovery recovery() {
    return new ReplicaRecovery(
        settings, store, locker, cluster, replicaSourceFactory.lostDisks(), this::isInUse);
  }

  /** The VMs and containers that jobs refer to. */
  public ReplicatedGuests guests() {
    return store;
  }

  /** Removes the replica that another node keeps. */
  public void remove(VmId vmid, NodeName target) throws IOException, InterruptedException {
    replicaCleanup.remove(vmid, target);
  }

  /**
   * Frees this node's replicas of destroyed guests, and sets aside the disks of guests that failed
   * over to another node.
   */
  public void cleanUp() throws IOException, InterruptedException {
    localReplicas.followNotes();
  }

  /** Whether {@link #cleanUp} has work. */
  public boolean needsCleanup() {
    return localReplicas.mayHaveNotes();
  }

  /**
   * Gives one of this node's guests a catalog if it has none, and records where it is. A guest that
   * came to its replica is recorded when that is taken over.
   *
   * @return empty if the guest is not this node's
   */
  public Optional<ReplicaCatalog> register(VmId vmid) throws IOException {
    return catalogs()
        .change(vmid, now -> localReplicas.has(vmid) ? now : now.ownedBy(settings.node()));
  }

  /** What the snapshots of a guest with a replication job mean for it; empty if nothing. */
  public Optional<String> snapshotWarning(VmId vmid) throws IOException {
    return catalogs()
        .lookup()
        .of(vmid, settings.node())
        .flatMap(replicas -> GuestReplicas.snapshotObstacle(replicas.disks()))
        .map(why ->
            store.label(vmid)
                + " cannot be migrated now, and a failover would lose its snapshots: "
                + why);
  }

  /** The identities and recovery points of replicated guests. */
  public ReplicaCatalogs catalogs() {
    return store.catalogs();
  }

  /** As {@link ReplicaHost#holding}, on the node that keeps it. */
  public ReplicaInventory holding(VmId guest) throws IOException {
    return Uninterruptible.get(() -> localReplicas.holding(guest));
  }

  /** As {@link ReplicaHost#open}, on the node that keeps it. */
  public Mirrors.Peer open(SyncRequest arrival, Optional<String> network)
      throws IOException, InterruptedException {
    return localReplicas.open(
        arrival, TransferNetworks.localAddress(settings.node(), cluster, network));
  }

  /** As {@link ReplicaHost#openMirrors}, on the node that keeps it. */
  public Mirrors.Peer openMirrors(SyncRequest arrival, Optional<String> network)
      throws IOException, InterruptedException {
    return localReplicas.openMirrors(
        arrival, TransferNetworks.localAddress(settings.node(), cluster, network));
  }

  /** As {@link ReplicaHost#openStream}, on the node that keeps it. */
  public StreamEndpoint openStream(SyncRequest arrival, Optional<String> network)
      throws IOException, InterruptedException {
    return localReplicas.openStream(
        arrival,
        TransferNetworks.localAddress(settings.node(), cluster, network),
        cluster.streams());
  }

  /** As {@link ReplicaHost#keep}, on the node that keeps it. */
  public void keep(VmId guest, SyncPoint point) throws IOException, InterruptedException {
    localReplicas.keep(guest, point);
  }

  /** As {@link ReplicaHost#complete}, on the node that keeps it. */
  public ReplicaInventory complete(VmId guest, SyncPoint point) throws IOException {
    return localReplicas.complete(guest, point);
  }

  /** As {@link ReplicaHost#remove}, on the node that keeps it. */
  public void removeHere(VmId guest) throws IOException, InterruptedException {
    localReplicas.remove(guest);
  }
}
