package org.quorate.guest.disk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.quorate.guest.GuestConfig;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.volume.GuestVolumes;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;
import org.quorate.storage.DiskSize;
import org.quorate.storage.Volume;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.VolumeReservations.User;
import org.quorate.storage.usage.VolumeUsage;

/**
 * Adds a guest's unreferenced volumes as unused, and updates the sizes in its configuration.
 *
 * @param byName the guests that also get the volumes which only have their ID
 */
record VolumeRescan<C extends GuestConfig>(
    GuestVolumes<C> guests, DiskOperations<C> disks, Predicate<VmId> byName) {
  /** These may hold the data of an earlier guest with the same id. */
  private static final Pattern OF_REPLICATION =
      Pattern.compile(
          "(.*/)?(vm|base|subvol|basevol)-[0-9]+-(conflict|replica|arriving-replica)-[^/]+");

  /** A migration's copy keeps this name unless it was adopted as complete. */
  private static final Pattern OF_MIGRATION =
      Pattern.compile("(.*/)?(vm|subvol)-[0-9]+-arriving-[^/]+");

  /** A guest that is refused does not stop the others, but fails the rescan. */
  void all(boolean dryRun, Progress progress) throws IOException, InterruptedException {
    List<String> failed = new ArrayList<>();
    for (VmId vmid : guests.store().local()) {
      try {
        one(vmid, dryRun, progress);
      } catch (InvalidInput | Refused skipped) {
        if (guests.store().local().contains(vmid)) { // or it was destroyed or moved meanwhile
          progress.warn(guests.label(vmid) + ": " + ErrorText.describe(skipped));
          failed.add(guests.label(vmid));
        }
      }
    }
    if (!failed.isEmpty()) {
      throw new ExplainedIOException(
          Message.of(
              "guest.rescan-incomplete",
              "cannot rescan {guests}: the warnings say why. All other guests were rescanned",
              String.join(", ", failed)));
    }
  }

  void one(VmId vmid, boolean dryRun, Progress progress) throws IOException, InterruptedException {
    try (GuestLocks.Held held = guests.locker().lock(vmid)) {
      C config = guests.unlocked(vmid, Optional.empty(), false);
      C now = config;
      for (DiskOperations.StatedSize stated : disks.statedSizes(config)) {
        VolumeId id = stated.volume();
        Volume volume = guests.storages().find(id).orElse(null);
        if (volume != null
            && !stated.size().map(DiskSize::parse).equals(Optional.of(volume.size()))) {
          if (!dryRun && stated.contradicts(volume)) {
            guests.storages().changeTracking().resized(vmid, stated.key(), id);
          }
          now = disks.withVolume(now, id, volume);
          progress.line(guests.label(vmid) + ": " + stated.key() + ": size is " + volume.size());
        }
      }
      for (VolumeId volume : unreferenced(vmid, progress)) {
        now = guests.withUnused(now, volume);
        progress.line("%s: found '%s', which is unused".formatted(guests.label(vmid), volume));
      }
      if (!dryRun && !now.text().equals(config.text())) {
        guests.store().write(vmid, now);
      }
    }
  }

  /** Those of a guest's volumes that no configuration names under any alias, each once. */
  private List<VolumeId> unreferenced(VmId vmid, Progress progress) throws IOException {
    List<VolumeId> volumes = new ArrayList<>();
    for (VolumeId volume : guests.stored(vmid, progress)) {
      var writer = guests.storages().reservations().writer(volume).filter(User::certain);
      if (writer.isPresent()) {
        progress.line("skipped: " + writer.get().explain(volume));
      } else {
        volumes.add(volume);
      }
    }
    VolumeUsage usage = guests.storages().usage();
    List<VolumeId> found = new ArrayList<>();
    for (VolumeId volume : volumes) {
      boolean known = volume.name().contains("-cloudinit") || !usage.of(volume).isEmpty();
      for (VolumeId earlier : found) {
        known = known || usage.same(volume, earlier);
      }
      if (!known && OF_REPLICATION.matcher(volume.name()).matches()) {
        progress.line(
            "skipped '" + volume + "': it is a replica, or a conflict copy left by replication");
      } else if (!known && OF_MIGRATION.matcher(volume.name()).matches()) {
        progress.line("skipped '" + volume + "': it is a migration's copy, and may be incomplete");
      } else if (!known
          && !byName.test(vmid)
          && !guests.storages().attribution().isOfItsGuest(volume)) {
        progress.line(
            "skipped '%s': it was not allocated for this guest. If it is the guest's, add it with '%s --unusedN %s'"
                .formatted(volume, guests.store().type().command("set", vmid), volume));
      } else if (!known) {
        found.add(volume);
      }
    }
    return found;
  }
}
