package org.quorate.guest.lxc.migration;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationId;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.VolumeId;

/**
 * The source's journal records of containers' migrations. Where the configuration file is decides
 * how one ends:
 *
 * <pre>
 * | phase        | the file is        | action
 * | locked       | here               | unlock; the target frees its copies
 * | locked       | elsewhere, or gone | none: no volume was replaced by a copy
 * | handing-over | here               | unlock; the target frees its copies
 * | handing-over | on the target      | wait until the target has all volumes
 * | handing-over | on another node    | wait: these volumes may be the only ones
 * | handing-over | gone               | keep the volumes, and report them
 * | arrived      | anywhere           | free the volumes that no configuration names
 * </pre>
 */
public record Departures(MigrationContext node) {
  static final String HANDING_OVER = "handing-over";
  private static final String ARRIVED = "arrived";
  private static final String FORMER_LOCK = "lock";

  /**
   * The subject is the container's ID and the migration's; the volumes are those that are copied.
   */
  public static final OperationKind KIND =
      OperationKind.persistent("container-departure", "locked", HANDING_OVER, ARRIVED);

  /** The first record of a migration. */
  public static Operation record(
      Migration migration, NodeName target, ContainerConfig config, Collection<VolumeId> copied) {
    return KIND.of(migration.vmid() + "." + migration.id())
        .with("vmid", migration.vmid())
        .with("id", migration.id())
        .with("node", target)
        .with(
            FORMER_LOCK,
            config.get("lock").filter(lock -> !lock.equals(ConfigLock.MIGRATE)).orElse(""))
        .withAllocated(copied);
  }

  /** Whether a migration of the container is neither rolled back nor adopted by its target. */
  public static boolean isUndecided(Journal journal, VmId vmid) throws IOException {
    return journal.list(KIND).stream()
        .anyMatch(one -> one.subject().startsWith(vmid + ".") && !one.phase().equals(ARRIVED));
  }

  private Migration migration(Operation operation) {
    return new Migration(
        VmId.parse(operation.detail("vmid")), new MigrationId(operation.detail("id")), node.name());
  }

  /** The configuration with the lock that it had before the migration. */
  static ContainerConfig unlocked(Operation operation, ContainerConfig config) {
    return config.withOption("lock", operation.detail(FORMER_LOCK));
  }

  /** Recovers {@link #KIND}. */
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locks().take(migration(operation).vmid(), Duration.ZERO)) {
      return held != null && node.cluster().quorate() && end(operation, progress)
          ? Outcome.DONE
          : Outcome.RETRY;
    }
  }

  /**
   * Ends a migration as the table says. Call with the container's lock held.
   *
   * @return false if it has to be repeated
   */
  boolean end(Operation operation, Progress progress) throws IOException, InterruptedException {
    if (operation.phase().equals(ARRIVED)) {
      return free(operation, progress);
    }
    Migration migration = migration(operation);
    NodeName target = new NodeName(operation.detail("node"));
    Optional<ContainerConfig> here = node.store().read(migration.vmid());
    if (here.isPresent()) {
      stay(operation, here.get(), target, progress);
      return true;
    }
    if (!operation.phase().equals(HANDING_OVER)) {
      return true;
    }
    NodeName owner = node.store().everywhere().get(migration.vmid());
    if (owner == null) {
      operation
          .allocated()
          .forEach(
              volume ->
                  progress.warn(
                      "CT "
                          + migration.vmid()
                          + " no longer exists: remove '"
                          + volume
                          + "' with 'pvesm free'"));
      return true;
    }
    if (!owner.equals(target) || !node.cluster().containers(target).arrive(migration)) {
      return false;
    }
    node.journal().write(operation.inPhase(ARRIVED));
    if (!free(operation, progress)) {
      return false;
    }
    node.journal().remove(KIND, operation.subject()); // the journal keeps a record that has changed
    return true;
  }

  /** The write also settles a rename whose outcome is unknown: it fails if the file has left. */
  private void stay(Operation operation, ContainerConfig config, NodeName target, Progress progress)
      throws IOException, InterruptedException {
    Migration migration = migration(operation);
    node.store()
        .write(
            migration.vmid(),
            ConfigLock.isMigrating(config) ? unlocked(operation, config) : config);
    node.volumes().mounts().releaseAbandoned(migration.vmid());
    progress.line(
        "the migration was aborted: CT "
            + migration.vmid()
            + " stays on node '"
            + node.name()
            + "'");
    try {
      node.cluster().containers(target).drop(migration);
    } catch (Refused | InvalidInput | IOException byItself) {
      progress.line(
          "the target node will remove its copies automatically: " + byItself.getMessage());
    }
  }

  private boolean free(Operation operation, Progress progress) throws IOException {
    VmId vmid = migration(operation).vmid();
    boolean all = true;
    for (String name : operation.allocated()) {
      VolumeId volume = VolumeId.parse(name);
      try {
        // The container may have come back, or this node may hold its replica by now.
        if (node.storages().usage().of(volume).isEmpty()
            && !node.replicas().contains(vmid, volume)) {
          node.storages().free(volume);
          progress.line("freed '" + volume + "' on this node");
        }
      } catch (IOException | InvalidInput later) {
        all = false;
        progress.warn("cannot free '" + volume + "', will retry: " + later.getMessage());
      }
    }
    return all;
  }
}
