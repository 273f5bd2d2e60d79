package org.quorate.guest.migration.offline;

import java.io.IOException;
import java.util.Optional;
import org.quorate.guest.BootQueue;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.cleanup.RuntimeCleanup;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.guest.migration.disks.CopiedDisks;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.replication.replica.IncompleteFailover;
import org.quorate.guest.replication.replica.LocalReplicas;
import org.quorate.guest.replication.source.ReplicaHandOver;
import org.quorate.guest.replication.source.ReplicatedDisks;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.node.Storages;

/** Migrates stopped guests. */
public final class OfflineMigration {

  private static final MigrationOptions WITHOUT_COPIES =
      new MigrationOptions(0, MigrationOptions.DOWNTIME_MS, Optional.empty());

  private final VmConfigStore store;
  private final Storages storages;
  private final LocalReplicas replicas;
  private final GuestLocker locker;
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final BootQueue bootQueue;
  private final MigrationToDisks migrationToDisks;
  private final IncompleteFailover incompleteFailover;
  private final ReplicaHandOver.Factory replicaHandOverFactory;
  private final OfflineDiskCopy.Factory offlineDiskCopyFactory;
  private final MigrationPreconditions conditions;
  private final Cluster cluster;

  public OfflineMigration(
      VmConfigStore store,
      Storages storages,
      LocalReplicas replicas,
      GuestLocker locker,
      QemuProcesses processes,
      RuntimeCleanup cleanup,
      BootQueue bootQueue,
      MigrationToDisks migrationToDisks,
      IncompleteFailover incompleteFailover,
      ReplicaHandOver.Factory replicaHandOverFactory,
      OfflineDiskCopy.Factory offlineDiskCopyFactory,
      MigrationPreconditions conditions,
      Cluster cluster) {
    this.store = store;
    this.storages = storages;
    this.replicas = replicas;
    this.locker = locker;
    this.processes = processes;
    this.cleanup = cleanup;
    this.bootQueue = bootQueue;
    this.migrationToDisks = migrationToDisks;
    this.incompleteFailover = incompleteFailover;
    this.replicaHandOverFactory = replicaHandOverFactory;
    this.offlineDiskCopyFactory = offlineDiskCopyFactory;

    this.conditions = conditions;
    this.cluster = cluster;
  }

  /** Migrates a VM whose disks the target can already reach, or has a replica of. */
  public void handOver(VmId vmid, NodeName target, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    run(vmid, target, WITHOUT_COPIES, ignoreLock, false, progress);
  }

  /** As {@link #handOver}; refuses if the VM would get other volumes than it has here. */
  public void handOverForHa(VmId vmid, NodeName target, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    run(vmid, target, WITHOUT_COPIES, ignoreLock, true, progress);
  }

  /** As {@link #handOver}; local disks are copied to the target and then freed here. */
  public void migrate(
      VmId vmid, NodeName target, MigrationOptions options, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    run(vmid, target, options.withLocalDisks(options.storages()), ignoreLock, false, progress);
  }

  private void run(
      VmId vmid,
      NodeName target,
      MigrationOptions terms,
      boolean ignoreLock,
      boolean forHa,
      Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = locker.lock(vmid)) {
      VmConfig config = store.require(vmid);
      ConfigLock.requireUnlocked(vmid, config, ignoreLock);
      if (processes.findUnlessEnded(vmid).isPresent()) {
        throw new Refused("VM " + vmid + " is running: shut it down for an offline migration");
      }
      conditions.requireTarget(vmid, target);
      if (replicas.has(vmid)) { // taking the lock could not promote the replica
        incompleteFailover.handOver(vmid, target, progress);
        return;
      }
      if (!migrationToDisks.run(vmid, config, target, terms, forHa, progress)) {
        withDisks(vmid, config, target, terms, progress);
      }
      bootQueue.settle(vmid);
      progress.line("migrated VM " + vmid + " to node '" + target + "'");
    }
  }

  private void withDisks(
      VmId vmid, VmConfig config, NodeName target, MigrationOptions terms, Progress progress)
      throws IOException, InterruptedException {
    conditions.requireDisks(vmid, config, target, terms);
    CopiedDisks copied = new CopiedDisks(storages, terms.storages());
    if (conditions.syncsReplica(vmid, config, target)) {
      toReplica(vmid, config, target, copied, terms, progress);
    } else if (!conditions.localDrives(vmid, config).isEmpty() || copied.renames(vmid, config)) {
      conditions.requireNoSnapshots(config);
      offlineDiskCopyFactory.create(copied, terms).run(vmid, config, target, progress);
    } else {
      store.handOver(vmid, target);
      cleanup.afterExit(vmid);
    }
  }

  /** Syncs the replicated disks and copies the others. */
  private void toReplica(
      VmId vmid,
      VmConfig config,
      NodeName target,
      CopiedDisks copied,
      MigrationOptions terms,
      Progress progress)
      throws IOException, InterruptedException {
    progress.line("syncing the VM's replica on node '" + target + "'");
    ReplicaHandOver replica =
        replicaHandOverFactory.create(
            vmid, target, () -> cluster.replicas(target), terms, progress);
    replica.finish(() -> cluster.online().contains(target), false);
    CopiedDisks others =
        copied.except(ReplicatedDisks.of(storages, vmid, config, target).keys(config));
    try {
      if (others.of(vmid, config).isEmpty()) {
        store.handOver(vmid, target);
        cleanup.afterExit(vmid);
      } else {
        offlineDiskCopyFactory.create(others, terms).run(vmid, config, target, progress);
      }
    } finally {
      if (store.read(target, vmid).isPresent()) {
        var recorded = replica.keepAsReplica();
      } else {
        replica.release();
      }
    }
  }
}
