package org.quorate.ha.forecast;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.ha.explain.NodeText;
import org.quorate.ha.impairment.Impairment;
import org.quorate.ha.impairment.ImpairmentKind;
import org.quorate.ha.placement.NodeMemory;
import org.quorate.ha.situation.Situation;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;

/**
 * Checks whether a guest can run on a node: its disks and devices are available, and there is
 * enough memory.
 */
final class GuestFit {
  private final Situation situation;
  private final Map<ServiceId, Long> sizes = new HashMap<>();

  GuestFit(Situation situation) {
    this.situation = situation;
    situation.guests().forEach((sid, guest) -> sizes.put(sid, guest.size().memoryBytes()));
  }

  /** Why the guest cannot run on the node, regardless of other guests; empty if it can. */
  Optional<Message> barrier(ServiceId sid, NodeName node) {
    Situation.Guest guest = situation.guests().get(sid);
    if (guest == null || guest.home().equals(node)) {
      return Optional.empty();
    }
    Optional<Message> lack =
        situation
            .placement()
            .impairments()
            .fault(sid, node, ImpairmentKind.STORAGE)
            .map(Impairment::phrase);
    if (lack.isPresent()) {
      return Optional.of(NodeText.about(node, lack.get()));
    }
    for (Situation.Disk disk : guest.disks()) {
      Situation.Storage storage = situation.storages().get(disk.storage());
      if (storage != null && storage.disabled()) {
        return Optional.of(
            Message.of(
                "placement.storage-disabled",
                "its disk {key} is on '{storage}', which is disabled",
                disk.key(),
                disk.storage()));
      }
    }
    return situation.placement().starts().refusal(sid, node);
  }

  /**
   * Why the guest does not fit alongside this many bytes; empty if it fits, or the node's memory is
   * unknown.
   */
  Optional<Message> lackOfMemory(ServiceId sid, NodeName node, long used) {
    Long memory = memory(node);
    if (memory == null) {
      return Optional.empty();
    }

    return NodeMemory.shortage(size(sid), memory, used);
  }

  private @Nullable Long memory(NodeName node) {
    Situation.Member member = situation.members().get(node);
    return member == null ? null : member.memoryBytes();
  }

  long size(ServiceId sid) {
    return sizes.getOrDefault(sid, 0L);
  }
}
