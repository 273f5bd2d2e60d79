package org.quorate.storage.node;

import java.io.IOException;
import java.util.Optional;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.VolumeId;

/** Removes a disk or file on an administrator's request, unless a guest uses it. */
public final class VolumeRemoval {
  private final Storages storages;
  private final VolumeUses uses;

  public VolumeRemoval(Storages storages, VolumeUses uses) {
    this.storages = storages;
    this.uses = uses;
  }

  /**
   * Refuses a volume that is missing, protected or in use.
   *
   * @param force also accept a stale copy of another node's local disk, and a volume that an
   *     offline node was writing
   */
  public void check(VolumeId volume, boolean force) throws IOException {
    boolean file = DirectoryLayout.content(volume).isPresent();
    if (!file && !storages.definition(volume.storage()).holdsVolumes()) {
      storages.requireImages(volume.storage());
    }
    if (!isThere(volume, file)) {
      throw ObjectKind.VOLUME.missing(volume);
    }
    Optional<VmId> user = uses.user(volume);
    if (user.isPresent() && (file || !storages.usage().of(volume).isEmpty())) {
      throw new Refused(
          Message.of(
              "volume.disk-of-vm",
              "'{volume}' is a disk of VM {vmid}: remove it with 'qm disk unlink {vmid} --idlist DISK --force'",
              volume,
              user.get()));
    }
    if (user.isPresent() && !force) {
      throw new Refused(
          Message.of(
              "volume.disk-of-remote-vm",
              "'{volume}' is a disk of VM {vmid} on another node. If this volume is a replica, use 'pvesr delete'. If it is a stale copy, and the nodes do not share this storage, add --force 1",
              volume,
              user.get()));
    }
    if (file) {
      storages.stored(volume.storage()).requireRemovable(volume);
    } else {
      requireNoWriter(volume, force);
      storages.requireFreeable(volume);
    }
  }

  private void requireNoWriter(VolumeId volume, boolean force) throws IOException {
    Optional<VolumeReservations.User> writer =
        storages.reservations().writer(volume).filter(one -> one.isActive() || !force);
    if (writer.isPresent()) {
      throw new Refused(writer.get().explain(volume));
    }
  }

  /** Removes a volume that {@link #check} has accepted, unless it has come into use since. */
  public void remove(VolumeId volume, Progress log) throws IOException, InterruptedException {
    if (DirectoryLayout.content(volume).isPresent()) {
      storages.stored(volume.storage()).delete(volume);
    } else {
      try (VolumeReservations.Hold announced = storages.reservations().announceRemoval(volume)) {
        storages.reservations().abandon(volume);
        storages.reservations().requireNoActiveWriter(volume);
        storages.free(volume);
      }
    }
    log.line("Removed volume '" + volume + "'");
  }

  private boolean isThere(VolumeId volume, boolean file) throws IOException {
    if (file) {
      return storages.stored(volume.storage()).find(volume).isPresent();
    }
    return storages.list(volume.storage()).stream().anyMatch(one -> one.id().isSameAs(volume));
  }
}
