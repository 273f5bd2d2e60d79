package org.quorate.guest.migration.offline;

import java.io.IOException;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.guest.migration.disks.CopiedDisks;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.replication.replica.IncompleteFailover;
import org.quorate.guest.replication.source.ReplicaHandOver;
import org.quorate.guest.replication.source.ReplicatedDisks;
import org.quorate.guest.runtime.Workplace;
import org.quorate.guest.vm.Guests;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;

/**
 * Gives stopped guests to other nodes.
 *
 * @param forHa whether the HA manager asks, and no administrator reads the task's log
 */
public record OfflineMigration(
    Workplace at, MigrationPreconditions conditions, Cluster cluster, boolean forHa) {
  /** As {@link Guests#move}; disks are copied when the terms say so. */
  public void run(
      VmId vmid, NodeName target, MigrationOptions terms, boolean ignoreLock, Progress progress)
      throws IOException, InterruptedException {
    try (GuestLocks.Held held = at.lock(vmid)) {
      VmConfig config = at.config(vmid);
      Workplace.requireUnlocked(vmid, config, ignoreLock);
      if (at.process(vmid).isPresent()) {
        throw new Refused("VM " + vmid + " is running: shut it down before moving it");
      }
      if (at.replicas().has(vmid)) { // taking the lock could not make it the guest's disks
        new IncompleteFailover(at).handOver(vmid, target, progress);
        return;
      }
      if (!new MigrationToDisks(at, conditions, cluster, forHa)
          .run(vmid, config, target, terms, progress)) {
        withDisks(vmid, config, target, terms, progress);
      }
      at.bootQueue().settle(vmid);
      progress.line("VM " + vmid + " is on node '" + target + "' now");
    }
  }

  private void withDisks(
      VmId vmid, VmConfig config, NodeName target, MigrationOptions terms, Progress progress)
      throws IOException, InterruptedException {
    if (terms.localDisks()) {
      conditions.requireCopiedDisks(vmid, config, target, terms.storages());
    } else {
      conditions.requireReachableDisks(vmid, config, target);
    }
    CopiedDisks copied = new CopiedDisks(at, terms.storages());
    if (conditions.syncsReplica(vmid, config, target)) {
      toReplica(vmid, config, target, copied, terms, progress);
    } else if (!conditions.localDrives(vmid, config).isEmpty() || copied.renames(vmid, config)) {
      conditions.requireNoSnapshots(config);
      new OfflineDiskCopy(at, cluster, copied, terms).run(vmid, config, target, progress);
    } else {
      at.store().handOver(vmid, target);
      at.tidy(vmid);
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
    progress.line("bringing the VM's replica on node '" + target + "' up to date");
    ReplicaHandOver replica =
        new ReplicaHandOver(at, vmid, target, () -> cluster.replicas(target), terms, progress);
    replica.finish(() -> cluster.online().contains(target), false);
    CopiedDisks others = copied.except(ReplicatedDisks.of(at, config, target).keys(config));
    try {
      if (others.of(vmid, config).isEmpty()) {
        at.store().handOver(vmid, target);
        at.tidy(vmid);
      } else {
        new OfflineDiskCopy(at, cluster, others, terms).run(vmid, config, target, progress);
      }
    } finally {
      if (at.store().read(target, vmid).isPresent()) {
        var recorded = replica.keepAsReplica();
      } else {
        replica.release();
      }
    }
  }
}
