package org.quorate.guest.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.guest.blocks.BlockLayer;
import org.quorate.guest.blocks.DurableWrites;
import org.quorate.guest.config.Drive;
import org.quorate.guest.disk.DiskMove;
import org.quorate.guest.qmp.QmpClient;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.GuestDisks;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.process.Program;
import org.quorate.model.process.Uninterruptible;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.storage.node.VolumeChains.Kind;
import org.quorate.storage.node.VolumeChains.Operation;
import tools.jackson.databind.JsonNode;

/** Snapshots all disks of a guest, or none. */
public final class DiskSnapshots implements DiskRollback.Volumes {
  private final VmConfigStore store;
  private final Storages storages;
  private final QemuProcesses processes;
  private final GuestDisks guestDisks;

  public DiskSnapshots(
      VmConfigStore store, Storages storages, QemuProcesses processes, GuestDisks guestDisks) {
    this.store = store;
    this.storages = storages;
    this.processes = processes;
    this.guestDisks = guestDisks;
  }

  /**
   * The disks that a snapshot holds, by option.
   *
   * @throws Refused naming a device of the host
   */
  public static SortedMap<String, VolumeId> disks(SortedMap<String, String> values) {
    SortedMap<String, VolumeId> disks = new TreeMap<>();
    for (Drive drive : Drive.in(values)) {
      if (!drive.cdrom()) {
        disks.put(
            drive.key(),
            drive
                .volume()
                .orElseThrow(
                    () ->
                        new Refused(
                            drive.key()
                                + " is a host device, which does not support snapshots: remove it first")));
      }
    }
    return disks;
  }

  /** Refuses when a disk cannot have snapshots. */
  void requireAble(SortedMap<String, VolumeId> disks) throws IOException {
    for (Map.Entry<String, VolumeId> disk : disks.entrySet()) {
      String key = disk.getKey();
      VolumeId volume = disk.getValue();
      if (volume.isBase()) {
        throw new Refused(
            key + ": '" + volume + "' is a template's read-only base image: clone the template");
      }
      new VolumeChains(storages).require(Operation.SNAPSHOT, volume);
      if (storages.snapshots(volume).isEmpty()) {
        String remedy =
            key.startsWith("tpmstate")
                ? "remove it first, or move it to thin LVM, ZFS or btrfs"
                : "use 'qm disk move' with --format qcow2 and a file-based storage";
        throw new Refused(
            key + ": '" + volume + "' is raw and does not support snapshots: " + remedy);
      }
    }
  }

  public void take(VmId vmid, SortedMap<String, VolumeId> disks, String name)
      throws IOException, InterruptedException {
    if (processes.findUnlessEnded(vmid).isEmpty()) {
      take(disks.values(), name);
      return;
    }
    Drive.in(store.require(vmid).values())
        .forEach(drive -> DiskMove.requireKept(drive, "take a snapshot"));
    List<VolumeId> outside = new ArrayList<>();
    List<Map<String, ?>> inside = new ArrayList<>();
    BlockLayer blocks = processes.blocks(vmid);
    for (Map.Entry<String, VolumeId> disk : disks.entrySet()) {
      if (guestDisks.snapshots(disk.getValue()).inside()) {
        inside.add(
            Map.of(
                "type",
                "blockdev-snapshot-internal-sync",
                "data",
                Map.of("device", blocks.own(disk.getKey()), "name", name)));
      } else {
        outside.add(disk.getValue());
      }
    }
    if (outside.isEmpty()) {
      inside(vmid, inside);
      return;
    }
    // A paused guest writes nothing, and its earlier writes have reached the disks.
    processes
        .blocks(vmid)
        .whilePaused(
            () -> {
              take(outside, name);
              boolean all = false;
              try {
                inside(vmid, inside);
                all = true;
              } finally {
                if (!all) {
                  deleteTaken(outside, name);
                }
              }
            });
  }

  private void inside(VmId vmid, List<Map<String, ?>> actions)
      throws IOException, InterruptedException {
    if (!actions.isEmpty()) {
      try (QmpClient qmp = processes.qmp(vmid)) {
        qmp.execute("transaction", Map.of("actions", actions), Program.NO_LIMIT);
      }
    }
  }

  private void take(Collection<VolumeId> disks, String name)
      throws IOException, InterruptedException {
    List<VolumeId> taken = new ArrayList<>();
    boolean all = false;
    try {
      for (VolumeId volume : disks) {
        durably(
            volume,
            () -> {
              guestDisks.snapshots(volume).take(name);
              taken.add(volume);
            });
      }
      all = true;
    } finally {
      if (!all) {
        deleteTaken(taken, name);
      }
    }
  }

  private void deleteTaken(List<VolumeId> disks, String name)
      throws IOException, InterruptedException {
    for (VolumeId volume : disks) {
      if (guestDisks.snapshots(volume).has(name)) {
        guestDisks.snapshots(volume).delete(name);
      }
    }
  }

  /** Removes the snapshot from each disk that has it. */
  public void delete(VmId vmid, SortedMap<String, VolumeId> disks, String name)
      throws IOException, InterruptedException {
    Map<VolumeId, String> open = processes.findUnlessEnded(vmid).isEmpty() ? Map.of() : open(vmid);
    for (VolumeId volume : disks.values()) {
      String key = open.get(volume);
      if (key != null && guestDisks.snapshots(volume).inside()) {
        BlockLayer blocks = processes.blocks(vmid);
        deleteOpen(vmid, blocks.own(key), name);
      } else if (storages.find(volume).isPresent() && guestDisks.snapshots(volume).has(name)) {
        guestDisks.snapshots(volume).delete(name);
      }
    }
  }

  /** What the running guest has open, with its option; disks may have moved since a snapshot. */
  private Map<VolumeId, String> open(VmId vmid) throws IOException {
    Map<VolumeId, String> open = new HashMap<>();
    for (Drive drive : Drive.in(store.require(vmid).values())) {
      drive.volume().ifPresent(volume -> open.put(volume, drive.key()));
    }
    return open;
  }

  private void deleteOpen(VmId vmid, String device, String name)
      throws IOException, InterruptedException {
    try (QmpClient qmp = processes.qmp(vmid)) {
      for (JsonNode node : qmp.execute("query-named-block-nodes", Program.NO_LIMIT)) {
        boolean ours = node.path("node-name").asString("").equals(device);
        for (JsonNode snapshot : node.path("image").path("snapshots")) {
          if (ours && snapshot.path("name").asString("").equals(name)) {
            qmp.execute(
                "blockdev-snapshot-delete-internal-sync",
                Map.of("device", device, "name", name),
                Program.NO_LIMIT);
          }
        }
      }
    }
  }

  /** Refuses if a disk cannot be rolled back to the snapshot. */
  void require(SortedMap<String, VolumeId> disks, String name)
      throws IOException, InterruptedException {
    for (Map.Entry<String, VolumeId> disk : disks.entrySet()) {
      requireUnchained(Operation.ROLL_BACK, disk.getValue(), name);
      VolumeSnapshots snapshots = guestDisks.snapshots(disk.getValue());
      boolean has =
          (!snapshots.inside() || storages.find(disk.getValue()).isPresent())
              && snapshots.has(name);
      String what = disk.getKey() + ": '" + disk.getValue() + "' ";
      if (!has) {
        throw new Refused(
            what + "has no snapshot '" + name + "': choose another one, see 'qm listsnapshot'");
      }
      List<String> newer = snapshots.inTheWay(name);
      if (!newer.isEmpty()) {
        throw new Refused(
            what
                + "can only be rolled back to its most recent snapshot: delete "
                + String.join(", ", newer)
                + " first, with 'qm delsnapshot', or with 'zfs destroy' if another program created it");
      }
    }
  }

  /** Refuses a snapshot that is a member of a volume chain; one inside its top file is usable. */
  public void requireUnchained(Operation operation, VolumeId volume, String name)
      throws IOException, InterruptedException {
    VolumeChains chains = new VolumeChains(storages);
    if (!chains.kind(volume).equals(Optional.of(Kind.FILES))
        || !guestDisks.snapshots(volume).has(name)) {
      chains.require(operation, volume);
    }
  }

  /** Takes a snapshot of one volume that nothing writes to. */
  @Override
  public void take(VolumeId volume, String name) throws IOException, InterruptedException {
    durably(volume, () -> guestDisks.snapshots(volume).take(name));
  }

  /** Rolls back one volume that nothing uses. */
  @Override
  public void rollback(VolumeId volume, String name) throws IOException, InterruptedException {
    durably(volume, () -> guestDisks.snapshots(volume).rollback(name));
  }

  /** Snapshots inside a file are written by qemu-img, whose exit code does not cover its flush. */
  private void durably(VolumeId volume, Uninterruptible.Action change)
      throws IOException, InterruptedException {
    if (!guestDisks.snapshots(volume).inside()) {
      change.run();
      return;
    }
    try (DurableWrites writes = DurableWrites.toExisting(storages.address(volume))) {
      change.run();
      writes.confirm();
    }
  }

  @Override
  public VolumeSnapshots of(VolumeId volume) throws IOException {
    return guestDisks.snapshots(volume);
  }
}
