package org.quorate.guest.migration.disks;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.Migration;
import org.quorate.guest.migration.files.MovedDisks.Disk;
import org.quorate.guest.migration.files.MovedDisks.Move;
import org.quorate.guest.migration.files.MovedDisks.Side;
import org.quorate.guest.runtime.Workplace;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/** Disks that a guest leaves on this node when it moves away with copies of them. */
public record SourceDiskCleanup(Workplace at) {
  /** Remembers them when their copies are whole, right before the guest is the other node's. */
  public void note(Migration migration, NodeName there, VmConfig config, Iterable<String> keys)
      throws IOException {
    List<Disk> disks = new ArrayList<>();
    for (String key : keys) {
      VolumeId volume = CopiedDisks.volume(config, key);
      disks.add(new Disk(key, volume, volume));
    }
    at.moves().write(Side.LEAVING, migration.vmid(), new Move(there, migration.id(), disks));
  }

  /** The guest stays, with its disks. */
  public void keep(VmId vmid) throws IOException {
    at.moves().remove(Side.LEAVING, vmid);
  }

  /**
   * The guest has copies on the other node: frees them. One that resists is remembered, and tried
   * again later.
   */
  public void free(VmId vmid, Progress progress) throws IOException {
    Optional<Move> move = at.moves().read(Side.LEAVING, vmid);
    if (move.isEmpty() || at.store().read(vmid).isPresent()) {
      return;
    }
    List<Disk> resisting = new ArrayList<>();
    for (Disk disk : move.get().disks()) {
      try {
        at.storages().free(disk.volume());
        progress.line("freed '" + disk.volume() + "' on this node");
      } catch (IOException | InvalidInput later) {
        resisting.add(disk);
        progress.warn("'" + disk.volume() + "' is freed later: " + later.getMessage());
      }
    }
    if (resisting.isEmpty()) {
      at.moves().remove(Side.LEAVING, vmid);
    } else {
      at.moves()
          .write(Side.LEAVING, vmid, new Move(move.get().other(), move.get().id(), resisting));
    }
  }
}
