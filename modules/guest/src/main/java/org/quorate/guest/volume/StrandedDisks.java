package org.quorate.guest.volume;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.quorate.guest.runtime.Workplace;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;

/**
 * Local volumes that a guest names but its node does not have: a failover without a replica leaves
 * unused disks and saved memory on the failed node. They are usable again after a failback.
 */
public record StrandedDisks(Workplace at) {
  /**
   * Call before the guest stops naming these volumes. Nothing records which node has a missing one,
   * so all are told to rename it; otherwise a later guest with this id could attach it.
   */
  public void release(VmId vmid, Collection<VolumeId> volumes) throws IOException {
    List<String> stranded = new ArrayList<>();
    for (VolumeId volume : volumes) {
      if (isStranded(vmid, volume)) {
        stranded.add(volume.own().toString());
      }
    }
    if (!stranded.isEmpty()) {
      at.store().catalogs().notes().markStranded(at.settings().node(), vmid, stranded);
    }
  }

  private boolean isStranded(VmId vmid, VolumeId volume) throws IOException {
    if (at.storages().config().storage(volume.storage()).filter(one -> !one.shared()).isEmpty()) {
      return false;
    }
    try { // After an incomplete failover this node has only a replica.
      return at.replicas().has(vmid) || at.storages().find(volume).isEmpty();
    } catch (InvalidInput notOnThisNode) {
      return true;
    } catch (IOException damaged) { // it exists, and must remain removable
      return false;
    }
  }
}
