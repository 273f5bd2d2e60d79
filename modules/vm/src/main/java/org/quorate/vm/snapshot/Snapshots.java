package org.quorate.vm.snapshot;

import static org.quorate.guest.snapshot.SnapshotTree.MEMORY;

import java.io.IOException;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.quorate.guest.snapshot.GuestSnapshots;
import org.quorate.guest.snapshot.SnapshotTree;
import org.quorate.guest.volume.RecordedVolumes;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;
import org.quorate.operations.journal.OperationKind;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.lifecycle.GuestStop;
import org.quorate.vm.lifecycle.Hibernation;
import org.quorate.vm.reconfigure.GuestChange;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.runtime.QemuProcesses;
import org.quorate.vm.volume.ConfiguredDisks;
import org.quorate.vm.volume.OpenVolumes;
import org.quorate.vm.volume.PendingDisks;
import org.quorate.vm.volume.QemuVolumes;

/** The snapshots of VMs, which can include their memory. */
public final class Snapshots extends GuestSnapshots<VmConfig> {
  public static final OperationKind KIND =
      OperationKind.persistent("snapshot", "prepare", "rollback", "delete")
          .retriedEvery(RETRY_INTERVAL);

  private final BorrowedDisks borrowed;
  private final QemuProcesses processes;
  private final OpenVolumes openVolumes;
  private final Hibernation hibernation;
  private final GuestFreeze freeze;
  private final DiskSnapshots disks;
  private final GuestStop stop;

  public Snapshots(
      QemuVolumes vms,
      Hibernation hibernation,
      GuestFreeze freeze,
      DiskSnapshots disks,
      GuestStop stop) {
    super(KIND, vms, disks);
    this.borrowed = new BorrowedDisks(vms.storages());
    this.processes = vms.processes();
    this.openVolumes = new OpenVolumes(vms.storages(), processes);
    this.hibernation = hibernation;
    this.freeze = freeze;
    this.disks = disks;
    this.stop = stop;
  }

  @Override
  protected SortedMap<String, String> included(VmId vmid, VmConfig config) {
    return BorrowedDisks.without(vmid, config);
  }

  @Override
  protected SortedMap<String, VolumeId> volumes(SortedMap<String, String> options) {
    return DiskSnapshots.disks(options);
  }

  @Override
  protected Uninterruptible.Action prepare(
      Draft draft, VmConfig config, RecordedVolumes<VmConfig> allocated, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = draft.vmid();
    boolean memory = processes.findUnlessEnded(vmid).isPresent() && draft.memory();
    openVolumes.requireConfigured(vmid, config, key -> memory || draft.options().containsKey(key));
    PendingDisks.reportOmitted(vmid, config, progress);
    borrowed.prepare(vmid, config, memory, progress);
    Uninterruptible.Action take = () -> disks.take(vmid, volumes(draft.options()), draft.name());
    if (!memory) {
      return () -> freeze.duringSnapshot(vmid, config, progress, take);
    }
    Hibernation.StateVolume room = hibernation.room(vmid, draft.name(), config, allocated);
    draft.options().put(MEMORY, room.volume().toString());
    // Only the disks have a limit: the time to save the memory grows with its size.
    Hibernation.Disks limited =
        () -> freeze.withinLimit(vmid, () -> hibernation.restoreRunState(vmid), take);
    return () -> hibernation.keep(vmid, room, limited, progress);
  }

  @Override
  protected VmConfig rolledBack(VmId vmid, VmConfig config, String name, Progress progress) {
    VmConfig changed = config.edited(file -> SnapshotTree.rolledBack(file, name));
    // A new generation ID signals the rollback to the guest's software.
    if (changed.get("vmgenid").filter(old -> !Flag.isOff(old)).isPresent()) {
      changed = changed.with("vmgenid", UUID.randomUUID().toString());
    }
    // A disk that another snapshot names is kept as unused, too: it has data written since.
    for (String key : config.values().keySet()) {
      Optional<VolumeId> disk =
          key.equals(MEMORY) ? Optional.empty() : ConfiguredDisks.disk(vmid, config.values(), key);
      if (disk.isPresent()
          && ConfiguredDisks.references(changed).stream().noneMatch(disk.get()::isSameAs)) {
        changed = ConfiguredDisks.withUnused(changed, disk.get());
      }
    }
    changed = GuestChange.keepDroppedDisks(vmid, config, changed, new TreeSet<>());
    return BorrowedDisks.keptInRollback(
        vmid, config, changed, memory(config, name).isPresent(), progress);
  }

  @Override
  protected void stop(VmId vmid, Progress progress) throws IOException, InterruptedException {
    if (processes.findUnlessEnded(vmid).isPresent()) {
      stop.stop(vmid, progress);
    }
  }

  @Override
  protected VmConfig withMemory(
      VmId vmid,
      VmConfig config,
      String name,
      RecordedVolumes<VmConfig> allocated,
      Progress progress)
      throws IOException, InterruptedException {
    VolumeId memory = memory(config, name).orElse(null);
    return memory == null ? config : hibernation.asleep(vmid, config, memory, allocated, progress);
  }

  @Override
  protected VmConfig without(VmId vmid, VmConfig config, String name, SortedSet<VolumeId> freed) {
    memory(config, name).ifPresent(freed::add);
    VmConfig changed = config.edited(file -> SnapshotTree.without(file, name));
    return GuestChange.keepDroppedDisks(vmid, config, changed, freed);
  }

  private static Optional<VolumeId> memory(VmConfig config, String name) {
    return config.snapshot(name).map(values -> values.get(MEMORY)).map(VolumeId::parse);
  }
}
