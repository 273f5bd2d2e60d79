package org.quorate.ha.situation;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.quorate.ha.placement.HostConstraints;
import org.quorate.model.Message;

/** The one rule for which disks and devices tie a guest to nodes. */
public final class GuestConstraints {
  private GuestConstraints() {}

  /**
   * Derives the ties of a guest.
   *
   * @param replicated it has a replication job, whose replicas decide about its local disks
   */
  public static HostConstraints of(
      Situation.Guest guest, Map<String, Situation.Storage> storages, boolean replicated) {
    List<HostConstraints.Tie> ties = new ArrayList<>();
    for (Situation.Disk disk : guest.disks()) {
      Situation.Storage storage = storages.get(disk.storage());

      boolean local = !replicated && !disk.everywhere() && (storage == null || !storage.shared());
      if (isContainerHostPath(disk)) {

        ties.add(
            new HostConstraints.Tie(
                Message.of(
                    "placement.host-path",
                    "its mount point {key} is the host path '{path}'",
                    disk.key(),
                    disk.storage()),
                Set.of()));
      } else if (local) {
        ties.add(new HostConstraints.Tie(location(disk), Set.of()));
      } else if (storage != null && !storage.nodes().isEmpty()) {
        ties.add(new HostConstraints.Tie(location(disk), storage.nodes()));
      }
    }
    guest
        .devices()
        .forEach(key ->
            ties.add(
                new HostConstraints.Tie(
                    Message.of("placement.device", "it uses device {key}", key), Set.of())));
    return new HostConstraints(guest.home(), ties);
  }

  /** A bind or device mount without {@code shared=1}; no replica contains it. */
  private static boolean isContainerHostPath(Situation.Disk disk) {
    return disk.storage().startsWith("/")
        && GuestText.isMountPoint(disk.key())
        && !disk.everywhere();
  }

  private static Message location(Situation.Disk disk) {
    return Message.of(
        "placement.disk", "its disk {key} is on '{storage}'", disk.key(), disk.storage());
  }
}
