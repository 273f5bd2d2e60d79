package org.quorate.ha.forecast;

import java.util.Collection;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.placement.NodeMemory;
import org.quorate.ha.situation.Situation;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/** Whether a guest can run on a node: its disks and devices are there, and memory enough. */
final class GuestFit {
  private final Situation situation;

  GuestFit(Situation situation) {
    this.situation = situation;
  }

  /** Why the guest cannot run there, whatever else does; empty when it can. */
  Optional<String> barrier(ServiceId sid, NodeName node) {
    Situation.Guest guest = situation.guests().get(sid);
    if (guest == null || guest.home().equals(node)) {
      return Optional.empty();
    }
    Optional<String> lack = situation.placement().storages().lack(sid, node);
    if (lack.isPresent()) {
      return Optional.of(node + " " + lack.get());
    }
    for (Situation.Disk disk : guest.disks()) {
      Situation.Storage storage = situation.storages().get(disk.storage());
      if (storage == null && disk.everywhere()) {
        continue;
      }
      if (storage != null && isReplicated(sid, disk)) {
        if (!storage.disabled() && storage.isOn(node)) {
          continue; // the manager sends it only to a replica that provides the disk
        }
        return Optional.of(lacksStorage(disk, node));
      }
      if (storage == null || !storage.shared() && !disk.everywhere()) {
        return Optional.of(
            "its disk %s is on '%s', which only %s has"
                .formatted(disk.key(), disk.storage(), guest.home()));
      }
      if (storage.disabled() || !storage.isOn(node)) {
        return Optional.of(lacksStorage(disk, node));
      }
    }
    return guest.devices().isEmpty()
        ? Optional.empty()
        : Optional.of("its device %s is in %s".formatted(guest.devices().getFirst(), guest.home()));
  }

  private boolean isReplicated(ServiceId sid, Situation.Disk disk) {
    return situation.placement().replicas().guest(sid).stream()
        .flatMap(guest -> guest.replicas().disks().required().stream())
        .anyMatch(local -> local.key().equals(disk.key()));
  }

  private static String lacksStorage(Situation.Disk disk, NodeName node) {
    return "its disk %s is on '%s', which %s does not have"
        .formatted(disk.key(), disk.storage(), node);
  }

  /**
   * Why the guest does not fit beside these; empty when it does, or the node's memory is unknown.
   */
  Optional<String> lackOfMemory(ServiceId sid, NodeName node, Collection<ServiceId> there) {
    Long memory = memory(node);
    if (memory == null) {
      return Optional.empty();
    }
    long used = 0;
    for (ServiceId other : there) {
      used += other.equals(sid) ? 0 : size(other);
    }
    return NodeMemory.shortage(size(sid), memory, used);
  }

  private @Nullable Long memory(NodeName node) {
    Situation.Member member = situation.members().get(node);
    return member == null ? null : member.memoryBytes();
  }

  private long size(ServiceId sid) {
    Situation.Guest guest = situation.guests().get(sid);
    return guest == null ? 0 : guest.size().memoryBytes();
  }
}
