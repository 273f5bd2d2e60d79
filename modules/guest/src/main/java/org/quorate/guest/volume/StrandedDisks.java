package org.quorate.guest.volume;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.settings.GuestSettings;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;

/**
 * Local volumes that a guest names but its node does not have: a failover without a replica leaves
 * unused disks and saved memory on the failed node. They are usable again after a failback.
 */
public final class StrandedDisks {

  private final GuestSettings settings;
  private final ConfigStore<?> store;
  private final Storages storages;
  private final Predicate<VmId> hasReplica;

  public StrandedDisks(
      GuestSettings settings, ConfigStore<?> store, Storages storages, Predicate<VmId> hasReplica) {
    this.settings = settings;
    this.store = store;
    this.storages = storages;
    this.hasReplica = hasReplica;
  }

  /**
   * Call before the guest stops referencing these volumes. Nothing records which node has a missing
   * one, so all are asked to rename it; otherwise a later guest with this ID could attach it.
   */
  public void release(VmId vmid, Collection<VolumeId> volumes) throws IOException {
    List<String> stranded = new ArrayList<>();
    for (VolumeId volume : volumes) {
      if (isStranded(vmid, volume)) {
        stranded.add(volume.own().toString());
      }
    }
    if (!stranded.isEmpty()) {
      store.catalogs().notes().markStranded(settings.node(), vmid, stranded);
    }
  }

  private boolean isStranded(VmId vmid, VolumeId volume) throws IOException {
    if (storages.config().storage(volume.storage()).filter(one -> !one.shared()).isEmpty()
        || storages.suspension(volume).isPresent()) {
      return false;
    }
    try { // After an incomplete failover this node has only a replica.
      return hasReplica.test(vmid) || storages.find(volume).isEmpty();
    } catch (InvalidInput notOnThisNode) {
      return true;
    } catch (IOException damaged) { // it exists, and must remain removable
      return false;
    }
  }

  /** Whether this node has a replica of the guest. */
  public boolean hasReplica(VmId vmid) {
    return hasReplica.test(vmid);
  }
}
