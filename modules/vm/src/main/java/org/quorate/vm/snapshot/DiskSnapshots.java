package org.quorate.vm.snapshot;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.quorate.blocks.BlockLayer;
import org.quorate.blocks.qmp.QmpClient;
import org.quorate.guest.snapshot.StorageSnapshots;
import org.quorate.linux.process.Program;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.vm.config.Drive;
import org.quorate.vm.disk.DiskMove;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.runtime.QemuProcesses;
import tools.jackson.databind.JsonNode;

/** The snapshots of a VM's disks. Those inside an open image are taken and deleted by QEMU. */
public final class DiskSnapshots extends StorageSnapshots {
  private final VmConfigStore store;
  private final QemuProcesses processes;

  public DiskSnapshots(VmConfigStore store, Storages storages, QemuProcesses processes) {
    super(GuestType.VM, storages);
    this.store = store;
    this.processes = processes;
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
                .orElseThrow(() ->
                    new Refused(
                        Message.of(
                            "snapshot.host-device",
                            "{key} is a host device, which does not support snapshots: remove it first",
                            drive.key()))));
      }
    }
    return disks;
  }

  @Override
  protected Message unsupported(String key) {
    return Message.of(
        "snapshot.volume.raw",
        "is raw and does not support snapshots: {remedy}",
        (key.startsWith("tpmstate")
            ? Message.of(
                "snapshot.volume.move-tpm", "remove it first, or move it to thin LVM, ZFS or btrfs")
            : Message.of(
                "snapshot.volume.convert",
                "use 'qm disk move' with --format qcow2 and a file-based storage")));
  }

  /** Takes the snapshots at one point in time. After a failure, the caller deletes them. */
  public void take(VmId vmid, SortedMap<String, VolumeId> disks, String name)
      throws IOException, InterruptedException {
    if (processes.findUnlessEnded(vmid).isEmpty()) {
      take(disks.values(), name);
      return;
    }
    Drive.in(store.require(vmid).values())
        .forEach(drive ->
            DiskMove.requireKept(drive, Message.of("drive.action.snapshot", "take a snapshot")));
    List<VolumeId> outside = new ArrayList<>();
    List<Map<String, ?>> inside = new ArrayList<>();
    BlockLayer blocks = processes.blocks(vmid);
    for (Map.Entry<String, VolumeId> disk : disks.entrySet()) {
      if (of(disk.getValue()).inside()) {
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
    blocks.whilePaused(() -> {
      take(outside, name);
      inside(vmid, inside);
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
    for (VolumeId volume : disks) {
      take(volume, name);
    }
  }

  @Override
  public void delete(VmId vmid, SortedMap<String, VolumeId> disks, String name)
      throws IOException, InterruptedException {
    Map<VolumeId, String> open = processes.findUnlessEnded(vmid).isEmpty() ? Map.of() : open(vmid);
    for (VolumeId volume : disks.values()) {
      String key = open.get(volume);
      if (key != null && of(volume).inside()) {
        BlockLayer blocks = processes.blocks(vmid);
        deleteOpen(vmid, blocks.own(key), name);
      } else {
        delete(volume, name);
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
}
