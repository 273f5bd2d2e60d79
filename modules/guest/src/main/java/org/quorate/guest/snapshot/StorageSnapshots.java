package org.quorate.guest.snapshot;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import org.quorate.blocks.DurableWrites;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeAction;
import org.quorate.storage.VolumeId;
import org.quorate.storage.VolumeSnapshots;
import org.quorate.storage.node.Storages;
import org.quorate.storage.node.VolumeChains;
import org.quorate.storage.node.VolumeChains.Kind;
import org.quorate.storage.node.VolumeChains.Operation;

/** The snapshots of a guest's volumes on their storages. A change is durable when it returns. */
public abstract class StorageSnapshots {
  protected final Storages storages;
  private final GuestType type;

  protected StorageSnapshots(GuestType type, Storages storages) {
    this.type = type;
    this.storages = storages;
  }

  /** The volume's snapshots; empty if this type of guest cannot have any on it. */
  protected Optional<VolumeSnapshots> supported(VolumeId volume) throws IOException {
    return storages.snapshots(volume);
  }

  /** The end of the message that the volume of this option has no snapshots, with the remedy. */
  protected abstract Message unsupported(String key);

  /** The snapshots of a volume; refused if it cannot have any. */
  public VolumeSnapshots of(VolumeId volume) throws IOException {
    return supported(volume)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "snapshot.unsupported", "'{volume}' does not support snapshots", volume)));
  }

  /** Refuses if one of the volumes cannot have snapshots. */
  protected void requireAble(SortedMap<String, VolumeId> volumes) throws IOException {
    for (Map.Entry<String, VolumeId> entry : volumes.entrySet()) {
      if (entry.getValue().isBase()) {
        throw refused(
            entry,
            Message.of(
                "snapshot.volume.base",
                "is a template's read-only base image: clone the template"));
      }
      new VolumeChains(storages).require(Operation.SNAPSHOT, entry.getValue());
      if (supported(entry.getValue()).isEmpty()) {
        throw refused(entry, unsupported(entry.getKey()));
      }
    }
  }

  /** Refuses a name in use: undoing a failed snapshot deletes every one of its name. */
  void requireUnused(SortedMap<String, VolumeId> volumes, String name)
      throws IOException, InterruptedException {
    for (Map.Entry<String, VolumeId> entry : volumes.entrySet()) {
      if (of(entry.getValue()).has(name)) {
        throw refused(
            entry,
            Message.of(
                "snapshot.volume.name-taken",
                "already has a snapshot '{name}' of another guest or program: use another name",
                name));
      }
    }
  }

  /** Refuses if a volume cannot be rolled back to the snapshot. */
  void requireRollback(VmId vmid, SortedMap<String, VolumeId> volumes, String name)
      throws IOException, InterruptedException {
    for (Map.Entry<String, VolumeId> entry : volumes.entrySet()) {
      VolumeId volume = entry.getValue();
      requireUnchained(Operation.ROLL_BACK, volume, name);
      VolumeSnapshots snapshots = of(volume);
      if ((snapshots.inside() && storages.find(volume).isEmpty()) || !snapshots.has(name)) {
        String list = type.command("listsnapshot", vmid);
        throw refused(
            entry,
            Message.of(
                "snapshot.volume.absent",
                "has no snapshot '{name}': choose another one, see '{command}'",
                name,
                list));
      }
      List<String> newer = snapshots.inTheWay(name);
      if (!newer.isEmpty()) {
        throw refused(
            entry,
            Message.of(
                "snapshot.volume.not-latest",
                "can only be rolled back to its most recent snapshot: delete {newer} first, with '{command}', or with 'zfs destroy' if another program created it",
                newer,
                type.command("delsnapshot", vmid)));
      }
      List<String> emptied = snapshots.emptiedByRollback(name);
      if (!emptied.isEmpty()) {
        throw refused(
            entry,
            Message.of(
                "snapshot.volume.nested",
                "has the nested btrfs subvolume '{subvolume}', whose content is in no snapshot and would be lost: save and empty it first",
                Quoted.of(emptied.getFirst())));
      }
      storages.requireExclusive(VolumeAction.ROLL_BACK, volume, vmid);
    }
  }

  private static Refused refused(Map.Entry<String, VolumeId> option, Message why) {
    return new Refused(
        Message.of(
            "snapshot.volume",
            "{key}: '{volume}' {problem}",
            option.getKey(),
            option.getValue(),
            why));
  }

  /** Refuses a snapshot that is a member of a volume chain; one inside its top file is usable. */
  public void requireUnchained(Operation operation, VolumeId volume, String name)
      throws IOException, InterruptedException {
    VolumeChains chains = new VolumeChains(storages);
    if (!chains.kind(volume).equals(Optional.of(Kind.FILES)) || !of(volume).has(name)) {
      chains.require(operation, volume);
    }
  }

  /** Takes a snapshot of one volume that nothing writes to. */
  public void take(VolumeId volume, String name) throws IOException, InterruptedException {
    durably(volume, () -> of(volume).take(name));
  }

  /** Rolls back one volume that nothing uses. */
  public void rollback(VolumeId volume, String name) throws IOException, InterruptedException {
    durably(volume, () -> of(volume).rollback(name));
  }

  /** Snapshots inside a file are written by qemu-img, whose exit code does not cover its flush. */
  private void durably(VolumeId volume, Uninterruptible.Action change)
      throws IOException, InterruptedException {
    if (!of(volume).inside()) {
      change.run();
      return;
    }
    try (DurableWrites writes = DurableWrites.toExisting(storages.address(volume))) {
      change.run();
      writes.confirm();
    }
  }

  /** Deletes the volume's snapshot if both exist, even in a cancelled task. */
  public void delete(VolumeId volume, String name) throws IOException {
    Uninterruptible.run(() -> {
      if (storages.find(volume).isPresent()
          && supported(volume).isPresent()
          && of(volume).has(name)) {
        of(volume).delete(name);
      }
    });
  }

  /** As {@link #delete(VolumeId, String)}, for volumes that the guest may have open. */
  public void delete(VmId vmid, SortedMap<String, VolumeId> volumes, String name)
      throws IOException, InterruptedException {
    for (VolumeId volume : volumes.values()) {
      delete(volume, name);
    }
  }
}
