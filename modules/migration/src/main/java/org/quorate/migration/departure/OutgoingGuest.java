package org.quorate.migration.departure;

import java.io.IOException;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.moving.records.DepartureRecords;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.nodes.TransferRoute;
import org.quorate.migration.replication.replica.IncompleteFailover;
import org.quorate.migration.replication.source.ReplicaHandOver;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.net.Cidr;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeId;

/**
 * One offline or restart migration on its source. The rename of the configuration file commits it.
 * That happens only when this node can no longer write to the guest's volumes, and all copies are
 * durable. The guest's lock is held throughout, except during its shutdown.
 */
public abstract class OutgoingGuest<C extends EditableConfig<C>> {
  private static final SecureRandom RANDOM = new SecureRandom();

  /**
   * How the guest's volumes reach the target.
   *
   * @param copied the volumes that are copied, and freed here afterwards
   * @param replicated whether the target's replica becomes the guest's volumes
   * @param adopted whether the target records the migration, and unlocks the guest at its end
   */
  public record Route(Collection<VolumeId> copied, boolean replicated, boolean adopted) {
    boolean sendsVolumes() {
      return replicated || !copied.isEmpty();
    }
  }

  protected final SourceNode<C> node;
  protected final VmId vmid;
  protected final NodeName there;
  protected final Migration migration;

  protected final Progress progress;
  private final Departures<C> departures;

  private final String guest;

  /** As requested, until they are adapted to {@link #network}. */
  protected MigrationOptions options;

  /** Chosen once it is known that volumes are sent. */
  private TransferRoute network = TransferRoute.USUAL;

  /** The guest's lock; null while this migration does not hold it. */
  private GuestLocks.@Nullable Held held;

  protected OutgoingGuest(
      Departures<C> departures,
      VmId vmid,
      NodeName there,
      MigrationOptions options,
      Progress progress) {
    this.departures = departures;
    this.node = departures.node;
    this.vmid = vmid;
    this.there = there;
    this.options = options;
    this.progress = progress;
    this.migration = new Migration(vmid, MigrationId.of(RANDOM.nextLong()), node.name());
    this.guest = node.store().type().label(vmid);
  }

  /** See {@link TransferRoute#fallback}. */
  protected final Optional<Cidr> fallback() {
    return network.fallback();
  }

  private ReplicaHandOver replica() {
    return node.replicaHandOvers()
        .create(vmid, there, () -> node.cluster().replicas(there), options, progress);
  }

  /** Whether the guest runs, and this migration shuts it down. */
  protected boolean needsShutdown() throws IOException {
    return false;
  }

  /** Called without the guest's lock. */
  protected void shutDown() throws IOException, InterruptedException {}

  /** Whether this migration has shut the guest down, and will start it again. */
  protected boolean restarts() throws IOException {
    return false;
  }

  /** Refuses unless it is proven that this node no longer writes to the guest's volumes. */
  protected abstract void requireReleased() throws IOException;

  /** Refuses a guest that the target would not get with all of its volumes. */
  protected abstract Route route(C config) throws IOException, InterruptedException;

  /** Has the target record the migration and allocate the copies. */
  protected abstract void allocate() throws IOException, InterruptedException;

  /** Sends the volumes that are copied; returns when the target may adopt them. */
  protected abstract void copy(C config) throws IOException, InterruptedException;

  /** The volumes that the configuration names, in any section. */
  protected abstract Set<VolumeId> volumes(C config);

  /** After a failure the guest is on this node as before, unless the log says otherwise. */
  public final void migrate(boolean ignoreLock) throws IOException, InterruptedException {
    held = node.locker().lock(vmid);
    try {
      awaitMembership();
      C config = node.store().require(vmid);
      node.conditions().requireState(vmid, config, ignoreLock);
      boolean running = needsShutdown();
      if (!running) {
        requireReleased();
      }
      node.conditions().requireTarget(config, vmid, there);
      if (node.replicas().has(vmid)) { // taking the lock could not promote the replica
        IncompleteFailover.requireDisks(node.store(), node.name(), vmid, there, progress);
        move(config, new Route(List.of(), false, false), false);
      } else {
        move(config, route(config), running);
      }
    } finally {
      network.close();
      unlock();
    }
    progress.line("migrated " + guest + " to node '" + there + "'");
  }

  private void move(C config, Route route, boolean running)
      throws IOException, InterruptedException {
    if (!running && !route.replicated() && !route.adopted()) {
      commit(); // a single change needs no record
      departures.release(vmid);
      return;
    }
    for (VolumeId volume : route.copied()) {
      node.storages().requireExclusive(VolumeAction.MIGRATE, volume, vmid);
    }
    if (route.sendsVolumes()) {
      awaitTarget();
      network =
          node.cluster().route(there, options.network(), TransferRoute.Purpose.MIGRATION, progress);
      options = network.applyTo(options);
      if (running) { // the target's API may answer on another network than its volumes use
        node.cluster().requireVolumePorts(there, options.network());
      }
    }
    try (RunningOperation operation =
        node.journal().begin(DepartureRecords.of(migration, there, config, route.copied()))) {
      try {
        prepare(config, route, running);
        transfer(config, route, running, operation);
        commit();
      } catch (IOException | InterruptedException | RuntimeException failed) {
        Uninterruptible.run(() -> end(operation));
        throw failed;
      }
      Uninterruptible.run(() -> end(operation));
      requireAdopted(operation.operation());
    }
  }

  /** The record leaves this phase when the target has confirmed that it has all volumes. */
  private void requireAdopted(Operation record) throws IOException {
    if (node.journal()
        .find(record.kind(), record.subject())
        .filter(left -> left.phase().equals(DepartureRecords.HANDING_OVER))
        .isPresent()) {
      throw new IOException(Departures.notAdopted(guest, node.name(), there));
    }
  }

  /** Does what can fail, or take long, before it shuts a running guest down. */
  private void prepare(C config, Route route, boolean running)
      throws IOException, InterruptedException {
    if (running || route.adopted()) {
      node.store().write(vmid, config.with("lock", ConfigLock.MIGRATE));
    }
    if (route.adopted()) {
      allocate();
    }
    if (running) {
      if (route.replicated()) {
        catchUp();
      }
      unlock();
      shutDown();
      held = node.locker().lock(vmid);
      requireUnchanged(config);
      requireReleased();
    }
  }

  /** It only shortens the downtime, so the migration goes on without it if the target responds. */
  private void catchUp() throws IOException, InterruptedException {
    progress.line("syncing the replica on node '" + there + "' while " + guest + " runs");
    try {
      replica().catchUp(this::isTargetOnline);
    } catch (IOException | Refused failed) {
      var responds = node.cluster().replicas(there).holding(vmid);
      progress.line("all changes will be sent after the shutdown: " + ErrorText.describe(failed));
    }
  }

  private void transfer(C config, Route route, boolean running, RunningOperation operation)
      throws IOException, InterruptedException {
    if (route.replicated()) {
      progress.line("syncing the " + config.type().label() + "'s replica on node '" + there + "'");
      ReplicaHandOver replica = replica();
      replica.finish(this::isTargetOnline, false);
      new LeftReplica(node, vmid).note(replica.left());
    }
    if (route.adopted()) {
      copy(config);
      requireUnchanged(config);
      operation.advance(DepartureRecords.HANDING_OVER);
    } else if (running) {
      C locked = node.store().require(vmid);
      node.store().write(vmid, departures.unlocked(operation.operation(), locked));
    }
  }

  private void requireUnchanged(C checked) throws IOException {
    C config = node.store().require(vmid);
    if (!ConfigLock.isMigrating(config) || !volumes(config).equals(volumes(checked))) {
      throw new Refused(
          Message.of(
              "migration.config-changed",
              "the configuration of {guest} was changed during its migration: try again",
              guest));
    }
  }

  /** Renames the configuration file, and cancels the starts that others have left pending. */
  protected void commit() throws IOException, InterruptedException {
    requireReleased();
    awaitMembership();
    node.ownership()
        .requirePresent(Message.of("guest.cannot-migrate", "cannot migrate {guest}", guest));
    try {
      node.store().handOver(vmid, there);
    } catch (IOException unknown) { // it has succeeded if the file is seen on the target
      if (node.store().read(there, vmid).isEmpty()) {
        throw unknown;
      }
    }
    if (!restarts()) {
      node.bootQueue().settle(vmid);
    }
  }

  /** Completes or rolls back, by where the file is. The journal repeats what fails. */
  private void end(RunningOperation operation) throws InterruptedException {
    try (GuestLocks.Held again = held == null ? node.locker().lock(vmid) : null) {
      node.ownership()
          .await(
              vmid,
              Message.of("guest.cannot-locate", "cannot determine the node of {guest}", guest),
              true,
              progress);
      if (departures.end(operation.operation(), progress)) {
        operation.finish();
      } else {
        progress.line("the cleanup continues in the background: see 'quorate operations'");
      }
    } catch (IOException | Refused | InvalidInput later) {
      progress.warn(
          "the migration of %s will be completed or rolled back in the background: %s"
              .formatted(guest, ErrorText.describe(later)));
    }
  }

  /** A node that joins or leaves the cluster is no reason to fail. */
  private void awaitMembership() throws InterruptedException {
    if (!node.ownership().isLost()) {
      node.ownership()
          .await(
              vmid,
              Message.of("guest.cannot-migrate", "cannot migrate {guest}", guest),
              true,
              progress);
    }
  }

  /** Precedes the first call to the target. */
  protected final void awaitTarget() throws InterruptedException {
    node.conditions().startup().await(there, progress);
  }

  protected final boolean isTargetOnline() {
    return node.cluster().online().contains(there);
  }

  private void unlock() {
    GuestLocks.Held lock = held;
    held = null;
    if (lock != null) {
      lock.close();
    }
  }
}
