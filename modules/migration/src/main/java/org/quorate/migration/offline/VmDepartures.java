package org.quorate.migration.offline;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import org.quorate.guest.ConfigLock;
import org.quorate.guest.moving.Migration;
import org.quorate.guest.moving.records.MigrationDiskRecords;
import org.quorate.guest.volume.CurrentDisks;
import org.quorate.migration.departure.Departures;
import org.quorate.migration.departure.SourceNode;
import org.quorate.migration.nodes.TargetNode;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.vm.cleanup.RuntimeCleanup;
import org.quorate.vm.config.Drive;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.runtime.MigrationRecords;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.ConfiguredDisks;

/** What the end of an offline migration does with a VM and asks of its target. */
public final class VmDepartures extends Departures<VmConfig> {
  private final QemuProcesses processes;
  private final RuntimeCleanup cleanup;
  private final MigrationRecords live;
  private final CurrentDisks current;

  public VmDepartures(
      SourceNode<VmConfig> node,
      QemuProcesses processes,
      RuntimeCleanup cleanup,
      MigrationRecords live,
      CurrentDisks current) {
    super(node);
    this.processes = processes;
    this.cleanup = cleanup;
    this.live = live;
    this.current = current;
  }

  @Override
  protected boolean hasOtherMigration(VmId vmid) throws IOException {
    return live.has(vmid)
        || node.journal().find(MigrationDiskRecords.TARGET_DISKS, vmid.toString()).isPresent();
  }

  @Override
  protected void release(VmId vmid) throws IOException, InterruptedException {
    if (node.store().read(vmid).isEmpty()) {
      current.forget(vmid);
    }
    if (processes.find(vmid).isEmpty()) {
      cleanup.afterExit(vmid);
    }
  }

  /** The answer to {@code resume} says nothing about a stopped VM's disks. */
  @Override
  protected boolean arrive(Migration migration, NodeName target)
      throws IOException, InterruptedException {
    VmId vmid = migration.vmid();
    TargetNode there = node.cluster().target(target);
    if (node.store().read(target, vmid).filter(ConfigLock::isMigrating).isPresent()) {
      var nothing = there.resume(migration);
    }
    Optional<VmConfig> config = adopted(vmid, target);
    if (config.isEmpty()) {
      return false;
    }
    Set<VolumeId> owned = ConfiguredDisks.owned(vmid, config.get());
    for (Drive drive : node.conditions().localDrives(config.get())) {
      Optional<VolumeId> volume = drive.volume().filter(owned::contains);
      if (!drive.cdrom() && volume.isPresent() && there.findVolume(vmid, volume.get()).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  @Override
  protected void drop(Migration migration, NodeName target) throws IOException {
    var dropped = node.cluster().target(target).drop(migration);
  }
}
