package org.quorate.storage.node;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.quorate.model.NodeName;
import org.quorate.model.UserId;
import org.quorate.model.VmId;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.usage.PreallocatedDisks;
import org.quorate.tree.identity.GuestIdentities;
import org.quorate.tree.identity.GuestUid;

/**
 * Whose a volume of this node is. The VMID in its name proves nothing: VMIDs are reused, and a
 * local storage has other volumes on each node.
 */
public final class VolumeAttribution {
  private final Storages storages;
  private final Path etcPve;
  private final NodeName node;

  VolumeAttribution(Storages storages, Path etcPve, NodeName node) {
    this.storages = storages;
    this.etcPve = etcPve;
    this.node = node;
  }

  /** Whether the guest with its VMID has it in its configuration, or it was allocated for it. */
  public boolean isOfItsGuest(VolumeId volume) throws IOException {
    Optional<VmId> owner = volume.owner();
    if (owner.isEmpty()) {
      return false;
    }
    if (!storages.usage(owner.get()::equals).of(volume).isEmpty()) {
      return true;
    }
    Optional<GuestUid> guest = allocation(volume).flatMap(PreallocatedDisks.Entry::guest);
    return guest.isPresent()
        && new GuestIdentities(etcPve).owners(owner.get()).continues(guest.get());
  }

  /** Whether the user has allocated it for a guest that did not exist yet. */
  public boolean awaitsGuestOf(VolumeId volume, UserId user) throws IOException {
    return allocation(volume).filter(entry -> entry.awaitsGuestOf(user)).isPresent();
  }

  /** The record of a freed volume must not let a guest take its name to another node. */
  private Optional<PreallocatedDisks.Entry> allocation(VolumeId volume) throws IOException {
    Optional<StorageDefinition> storage = storages.config().storage(volume.storage());
    if (storage.isEmpty()) {
      return Optional.empty();
    }
    Optional<NodeName> local = Optional.of(node).filter(_ -> !storage.get().shared());
    return PreallocatedDisks.find(etcPve, volume, local).filter(_ -> storages.mayExist(volume));
  }
}
