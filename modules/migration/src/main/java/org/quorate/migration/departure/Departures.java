package org.quorate.migration.departure;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.MigrationId;
import org.quorate.guest.moving.records.DepartureRecords;
import org.quorate.linux.process.Deadline;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.VolumeId;

/**
 * Ends offline and restart migrations on their source, in their task or after a crash. Where the
 * configuration file is decides how:
 *
 * <pre>
 * | phase        | the file is        | action
 * | locked       | here               | unlock; the target frees its copies
 * | locked       | elsewhere, or gone | keep the volumes, and report them
 * | handing-over | here               | unlock; the target frees its copies
 * | handing-over | on the target      | wait until the target has all volumes
 * | handing-over | on another node    | wait until it has all volumes; then as "gone"
 * | handing-over | gone               | keep the volumes, and report them
 * | arrived      | anywhere           | free the volumes that no configuration names
 * </pre>
 */
public abstract class Departures<C extends EditableConfig<C>> {
  /** The target's unlock is acknowledged by a majority, which need not include this node. */
  private static final Duration UNLOCK_WAIT = Duration.ofSeconds(3);

  private static final Duration POLL = Duration.ofMillis(20);

  protected final SourceNode<C> node;

  protected Departures(SourceNode<C> node) {
    this.node = node;
  }

  /** Whether an incoming or a live migration of the guest has a record on this node. */
  protected abstract boolean hasOtherMigration(VmId vmid) throws IOException;

  /** Releases the mounts and active volumes that nothing uses. The guest may be running. */
  protected abstract void release(VmId vmid) throws IOException, InterruptedException;

  /**
   * Has the target adopt its copies and unlock the guest. It can be repeated.
   *
   * @return whether the guest is there, with all of its local volumes
   */
  protected abstract boolean arrive(Migration migration, NodeName target)
      throws IOException, InterruptedException;

  /** Has the target free its copies. */
  protected abstract void drop(Migration migration, NodeName target)
      throws IOException, InterruptedException;

  private Migration migration(Operation operation) {
    return new Migration(
        VmId.parse(operation.detail("vmid")), new MigrationId(operation.detail("id")), node.name());
  }

  /** The configuration with the lock that it had before the migration. */
  C unlocked(Operation operation, C config) {
    if (!ConfigLock.isMigrating(config)) {
      return config;
    }
    String former = operation.detail("lock");
    return former.isEmpty() ? config.without("lock") : config.with("lock", former);
  }

  /** Recovers one of the {@link DepartureRecords}. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = migration(operation).vmid();
    try (GuestLocks.Held held = node.locks().take(vmid, Duration.ZERO)) {
      // The guest may be coming back, and then its lock is not this migration's.
      return held != null
              && node.cluster().quorate()
              && !hasOtherMigration(vmid)
              && end(operation, progress)
          ? Outcome.DONE
          : Outcome.RETRY;
    }
  }

  /**
   * Ends a migration as the table says. Call with the guest's lock held.
   *
   * @return false if it has to be repeated
   */
  boolean end(Operation operation, Progress progress) throws IOException, InterruptedException {
    if (operation.phase().equals(DepartureRecords.ARRIVED)) {
      return free(operation, progress);
    }
    Migration migration = migration(operation);
    VmId vmid = migration.vmid();
    String guest = node.store().type().label(vmid);
    NodeName target = new NodeName(operation.detail("node"));
    Optional<C> here = node.store().read(vmid);
    if (here.isPresent()) {
      // The write also settles a rename whose outcome is unknown: it fails if the file has left.
      node.store().write(vmid, unlocked(operation, here.get()));
      new LeftReplica(node, vmid).discard();
      release(vmid);
      progress.line("the migration was aborted: " + guest + " stays on node '" + node.name() + "'");
      try {
        drop(migration, target);
      } catch (Refused | InvalidInput | IOException byItself) {
        progress.line(
            "the target node will remove its copies automatically: "
                + ErrorText.describe(byItself));
      }
      return true;
    }
    if (node.store().read(target, vmid).isPresent()) {
      new LeftReplica(node, vmid).keep();
    }
    release(vmid);
    if (!operation.phase().equals(DepartureRecords.HANDING_OVER)) {
      if (!operation.allocated().isEmpty()) {
        progress.warn(movedAway(guest, node.name(), operation.allocated()));
      }
      return true;
    }
    NodeName owner = node.store().everywhere().get(vmid);
    if (owner == null) {
      reportKept(operation, guest + " no longer exists", progress);
      return true;
    }
    if (!owner.equals(target)) {
      if (adopted(vmid, owner).isEmpty() || !arrive(migration, owner)) {
        return false; // these volumes may be the only ones
      }
      // After a failover to a replica, they are newer than that node's.
      reportKept(operation, guest + " has moved on to node '" + owner + "'", progress);
      return true;
    }
    if (!arrive(migration, target) || adopted(vmid, target).isEmpty()) {
      return false;
    }
    node.journal().write(operation.inPhase(DepartureRecords.ARRIVED));
    if (!free(operation, progress)) {
      return false;
    }
    // The journal keeps a record that has changed.
    node.journal().remove(operation.kind(), operation.subject());
    return true;
  }

  /** For the task of a migration whose guest was handed over, and whose copies are in doubt. */
  public static String notAdopted(String guest, NodeName source, NodeName target) {
    return ("%s is on node '%s', which has not confirmed that it has the copied volumes. The"
            + " originals are kept on node '%s' until it does: see 'quorate operations' on both"
            + " nodes")
        .formatted(guest, target, source);
  }

  /** For the task of a migration whose configuration file somebody else has moved. */
  public static String movedAway(String guest, NodeName source, Collection<?> originals) {
    return ("the configuration of %s was moved or removed during its migration. Its original volumes"
            + " stay on node '%s' (%s): move the configuration file back there to use them")
        .formatted(
            guest,
            source,
            originals.stream().map(one -> "'" + one + "'").collect(Collectors.joining(", ")));
  }

  private void reportKept(Operation operation, String why, Progress progress) throws IOException {
    for (String volume : operation.allocated()) {
      if (isUnused(migration(operation).vmid(), VolumeId.parse(volume))) {
        progress.warn(why + ": remove '" + volume + "' with 'pvesm free' if you do not need it");
      }
    }
  }

  /** The guest may have come back, or this node may hold its replica by now. */
  private boolean isUnused(VmId vmid, VolumeId volume) throws IOException {
    return node.storages().usage().of(volume).isEmpty() && !node.replicas().contains(vmid, volume);
  }

  /** Waits for the target's unlocked configuration: the locked one still names the originals. */
  protected Optional<C> adopted(VmId vmid, NodeName target)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(UNLOCK_WAIT);
    do {
      Optional<C> config = node.store().read(target, vmid);
      if (config.filter(ConfigLock::isMigrating).isEmpty()) {
        return config;
      }
      Thread.sleep(POLL);
    } while (!deadline.hasPassed());
    return Optional.empty();
  }

  private boolean free(Operation operation, Progress progress) throws IOException {
    VmId vmid = migration(operation).vmid();
    boolean all = true;
    for (String name : operation.allocated()) {
      VolumeId volume = VolumeId.parse(name);
      try {
        if (isUnused(vmid, volume)) {
          node.storages().free(volume);
          progress.line("freed '" + volume + "' on this node");
        }
      } catch (IOException | InvalidInput later) {
        all = false;
        progress.warn("cannot free '" + volume + "', will retry: " + ErrorText.describe(later));
      }
    }
    return all;
  }
}
