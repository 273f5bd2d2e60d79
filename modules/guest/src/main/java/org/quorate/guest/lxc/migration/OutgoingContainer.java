package org.quorate.guest.lxc.migration;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.StartOptions;
import org.quorate.guest.firewall.UnenforcedFirewall;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.MigrationId;
import org.quorate.guest.migration.MigrationRequest;
import org.quorate.guest.migration.nodes.ContainerTarget;
import org.quorate.guest.migration.nodes.VolumeRequest;
import org.quorate.guest.replication.replica.IncompleteFailover;
import org.quorate.guest.replication.source.ReplicaHandOver;
import org.quorate.guest.replication.source.SourceDisks;
import org.quorate.guest.stream.StreamClient;
import org.quorate.guest.stream.StreamEndpoint;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.process.Uninterruptible;
import org.quorate.operations.journal.RunningOperation;
import org.quorate.storage.VolumeId;

/**
 * One migration on its source. The rename of the configuration file commits it. That happens only
 * when the container's cgroup is empty, its volumes are released, and all copies are durable.
 */
final class OutgoingContainer {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Other operations hold the lock only until they see the migration's in the configuration. */
  private static final Duration END_WAIT = Duration.ofSeconds(10);

  private final ContainerMigration parts;
  private final MigrationContext node;
  private final ContainerMigrationRequest request;
  private final VmId vmid;
  private final NodeName there;
  private final Migration migration;
  private final VolumeTransfers transfers;
  private final ReplicaHandOver replica;
  private final Progress progress;

  /** What the target has allocated; filled by {@link #prepare}. */
  private final List<VolumeRequest> requests = new ArrayList<>();

  /** Set before the shutdown of a running container, unless HA starts it again. */
  private @Nullable PendingRestart restart;

  OutgoingContainer(
      ContainerMigration parts, ContainerMigrationRequest request, Progress progress) {
    this.parts = parts;
    this.node = parts.node();
    this.request = request;
    this.vmid = request.vmid();
    this.there = request.target();
    this.migration = new Migration(vmid, MigrationId.of(RANDOM.nextLong()), node.name());
    this.transfers = new VolumeTransfers(node.volumes());
    this.replica =
        parts
            .replicaHandOvers()
            .create(vmid, there, () -> node.cluster().replicas(there), request.options(), progress);
    this.progress = progress;
  }

  private ContainerTarget target() {
    return node.cluster().containers(there);
  }

  private boolean isTargetOnline() {
    return node.cluster().online().contains(there);
  }

  private boolean isRunning() throws IOException {
    return parts.stop().processes().isRunning(vmid);
  }

  void run() throws IOException, InterruptedException {
    try {
      migrate();
    } finally {
      if (restart != null) {
        restart.close();
      }
    }
  }

  private void migrate() throws IOException, InterruptedException {
    VolumeRoute route;
    ContainerConfig config;
    RunningOperation operation;
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      config = node.store().require(vmid);
      parts.conditions().requireAllowed(request, config);
      if (!isRunning()) {
        requireReleased();
      }
      if (node.replicas().has(vmid)) { // taking the lock could not promote the replica
        IncompleteFailover.requireDisks(node.store(), node.name(), vmid, there, progress);
        requireReleased();
        node.store().handOver(vmid, there);
        return;
      }
      route = parts.conditions().require(request, config);
      operation =
          node.journal()
              .begin(Departures.record(migration, there, config, route.copied().keySet()));
    }
    try (operation) {
      try {
        prepare(config, route);
        shutDown();
        transfer(config, route, operation);
      } catch (IOException | InterruptedException | RuntimeException failed) {
        Uninterruptible.run(() -> abort(operation));
        throw failed;
      }
      Uninterruptible.run(() -> end(operation));
    }
    progress.line("migrated CT " + vmid + " to node '" + there + "'");
    if (restarts()) {
      new UnenforcedFirewall(node.store().root())
          .warn(config.type(), vmid, config.values(), progress);
      startThere();
      Objects.requireNonNull(restart).finish();
    }
  }

  private boolean restarts() throws IOException {
    return restart != null && !restart.isCancelled();
  }

  private void keepingRestart(Uninterruptible.Action step)
      throws IOException, InterruptedException {
    if (restart == null) {
      step.run();
    } else {
      restart.keepDuring(step);
    }
  }

  /** Does what can fail, or take long, while the container still runs. */
  private void prepare(ContainerConfig checked, VolumeRoute route)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      ContainerConfig config = node.store().require(vmid);
      requireUnchanged(config.digest().equals(checked.digest()));
      request.validate(isRunning());
      node.store().write(vmid, config.with("lock", ConfigLock.MIGRATE));
      for (Map.Entry<VolumeId, StorageId> volume : route.copied().entrySet()) {
        node.storages().requireExclusive("migrate", volume.getKey(), vmid);
        requests.add(transfers.request(volume.getKey(), volume.getValue()));
      }
      if (route.sendsData()) {
        target().allocate(migration, requests);
      }
      if (!route.replicated().isEmpty() && isRunning()) {
        catchUp();
      }
    }
  }

  /** It only shortens the downtime, so the migration goes on without it. */
  private void catchUp() throws InterruptedException {
    progress.line("syncing the replica on node '" + there + "' while CT " + vmid + " runs");
    try {
      replica.catchUp(this::isTargetOnline);
    } catch (IOException | Refused failed) {
      progress.line("all changes will be sent after the shutdown: " + failed.getMessage());
    }
  }

  private void shutDown() throws IOException, InterruptedException {
    if (isRunning()) {
      request.validate(true);
      if (request.ha() == MigrationRequest.HaRole.NONE) {
        restart = PendingRestart.begin(node.journal(), vmid, Instant.now().plus(request.timeout()));
      }
      progress.line("shutting down CT " + vmid);
      keepingRestart(() -> parts.stop().shutdown(vmid, request.timeout(), true, true, progress));
    }
  }

  private void transfer(ContainerConfig checked, VolumeRoute route, RunningOperation operation)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = node.locker().lock(vmid)) {
      ContainerConfig config = node.store().require(vmid);
      requireUnchanged(
          ConfigLock.isMigrating(config) && config.volumes().equals(checked.volumes()));
      requireReleased();
      copy();
      if (!route.replicated().isEmpty()) {
        progress.line("sending the last changes to the replica on node '" + there + "'");
        replica.finish(this::isTargetOnline, false);
      }
      if (route.sendsData()) {
        target().confirm(migration);
        requireUnchanged(ConfigLock.isMigrating(node.store().require(vmid)));
        operation.advance(Departures.HANDING_OVER);
      } else {
        node.store().write(vmid, Departures.unlocked(operation.operation(), config));
      }
      requireReleased();
      parts.ownership().requirePresent("cannot migrate CT " + vmid);
      if (restart != null) {
        restart.allowOn(there, Instant.now());
      }
      handOver();
      keepingRestart(() -> parts.stop().bootQueue().settle(vmid));
    }
  }

  private void requireUnchanged(boolean unchanged) {
    if (!unchanged) {
      throw new Refused(
          "the configuration of CT " + vmid + " was changed during its migration: try again");
    }
  }

  /** The proof that this node no longer writes to the container's volumes. */
  private void requireReleased() throws IOException {
    if (!parts.stop().processes().cgroup(vmid).isEmpty()) {
      throw new Refused("cannot migrate CT " + vmid + ": it still has processes on this node");
    }
    node.volumes().mounts().requireReleased(vmid);
  }

  private void copy() throws IOException, InterruptedException {
    if (requests.isEmpty()) {
      return;
    }
    StreamEndpoint endpoint = target().open(migration, request.options().network());
    try (StreamClient client =
        new StreamClient(node.cluster().streams(), endpoint, request.options().bytesPerSecond())) {
      for (VolumeRequest volume : requests) {
        progress.line(
            "copying '%s' to storage '%s' on node '%s' (TLS)"
                .formatted(volume.volume(), volume.storage(), there));
        try {
          client.send(transfers.sender(vmid, volume, progress), this::isTargetOnline);
        } catch (IOException failed) {
          throw SourceDisks.notCopied("'" + volume.volume() + "'", there, failed);
        }
      }
    }
  }

  /** A rename with an unknown outcome has succeeded if the file is seen on the target. */
  private void handOver() throws IOException {
    try {
      node.store().handOver(vmid, there);
    } catch (IOException unknown) {
      if (node.store().read(there, vmid).isEmpty()) {
        throw unknown;
      }
    }
  }

  /**
   * Completes or rolls back, by where the file is. The journal repeats what fails.
   *
   * @return whether the migration is over
   */
  private boolean end(RunningOperation operation) throws InterruptedException {
    try (GuestLocks.Held held = node.locks().take(vmid, END_WAIT)) {
      if (held == null) {
        throw new Refused("CT " + vmid + " is busy with another operation");
      }
      parts.ownership().await(vmid, "cannot determine the node of CT " + vmid, true, progress);
      if (node.store().read(there, vmid).isPresent()) {
        boolean recorded = replica.keepAsReplica();
      } else if (node.store().read(vmid).isPresent()) {
        replica.release();
      }
      if (new Departures(node).end(operation.operation(), progress)) {
        operation.finish();
        return true;
      }
      progress.line("the cleanup continues in the background: see 'quorate operations'");
    } catch (IOException | Refused | InvalidInput later) {
      progress.warn(
          "the migration of CT %s will be completed or rolled back in the background: %s"
              .formatted(vmid, later.getMessage()));
    }
    return false;
  }

  private void abort(RunningOperation operation) throws InterruptedException {
    boolean over = end(operation);
    try {
      if (!restarts()) {
        return;
      }
      if (!over || node.store().read(vmid).isEmpty()) {
        progress.warn(
            "CT " + vmid + " will be started in the background: see 'quorate operations'");
      } else if (!isRunning()) {
        progress.line("starting CT " + vmid + " again on this node");
        parts
            .start()
            .start(
                vmid,
                StartOptions.DEFAULT.withIgnoreLock(request.ignoreLock()).waitingForQuorum(),
                false,
                progress);
      }
    } catch (IOException | Refused | InvalidInput failed) {
      progress.warn("CT " + vmid + " did not start, will retry: " + failed.getMessage());
    }
  }

  private void startThere() throws IOException, InterruptedException {
    progress.line("starting CT " + vmid + " on node '" + there + "'");
    try {
      target().start(vmid);
    } catch (IOException | Refused | InvalidInput failed) {
      throw new IOException(
          "CT %s was migrated to node '%s', but its start there failed: %s"
              .formatted(vmid, there, failed.getMessage()),
          failed);
    }
  }
}
