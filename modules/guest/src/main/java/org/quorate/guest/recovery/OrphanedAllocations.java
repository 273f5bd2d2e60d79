package org.quorate.guest.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.GuestSettings;
import org.quorate.guest.RecoveryListener;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.disk.DiskMove;
import org.quorate.guest.disk.Reassignment;
import org.quorate.guest.files.PendingAllocations;
import org.quorate.guest.files.PendingAllocations.Making;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.model.InvalidInput;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.VolumeUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Guests and disks that were being made when a daemon or the node was lost. A guest that has
 * nothing but its lock is removed, and so is each disk that no configuration of the cluster names.
 */
public record OrphanedAllocations(
    GuestSettings settings,
    ConfigStore store,
    Storages storages,
    GuestLocks locks,
    QemuProcesses processes,
    GuestLocks allocationLocks,
    PendingAllocations allocations,
    Reassignment reassignment,
    DiskMove.Factory diskMoveFactory,
    Cluster cluster,
    RecoveryListener findings) {
  private static final Logger log = LoggerFactory.getLogger(OrphanedAllocations.class);

  /** Who is making something, or works on the guest, goes first. */
  private static final Duration NO_WAIT = Duration.ZERO;

  /** Looks once; without quorum, or while a storage is away, remains have to wait. */
  public void look() throws InterruptedException {
    try {
      Map<String, Making> all = allocations.all();
      if (!all.isEmpty() && cluster.quorate()) {
        for (Map.Entry<String, Making> one : all.entrySet()) {
          alone(one.getKey(), one.getValue().vmid());
        }
      }
      reassignment.endLeftOver(cluster, findings);
    } catch (IOException | InvalidInput unreadable) {
      log.warn("unfinished disks cannot be looked for: {}", unreadable.getMessage());
    }
  }

  private void alone(String name, VmId vmid) throws InterruptedException {
    try (GuestLocks.Held made = allocationLocks.take(vmid, NO_WAIT);
        GuestLocks.Held held = made == null ? null : locks.take(vmid, NO_WAIT)) {
      Optional<Making> left = held == null ? Optional.empty() : allocations.read(name);
      if (left.isPresent()) { // else it was finished meanwhile
        undo(left.get());
        allocations.remove(name);
      }
    } catch (IOException | InvalidInput later) {
      log.warn("VM {} is unfinished, and not removed yet: {}", vmid, later.getMessage());
    }
  }

  private void undo(Making making) throws IOException, InterruptedException {
    VmId vmid = making.vmid();
    NodeName owner = store.everywhere().get(vmid);
    if (owner != null && !owner.equals(settings.node())) {
      log.warn("VM {} is on {} now: 'qm disk rescan' there finds unfinished disks", vmid, owner);
      return;
    }
    Optional<VmConfig> empty = store.read(vmid).filter(config -> making.whole() && isEmpty(config));
    if (empty.isPresent()) { // what cannot be changed cannot be removed: better known before
      store.write(vmid, empty.get());
    }
    if (processes.find(vmid).isPresent()) { // a copy may go on to a disk that is to go
      diskMoveFactory.endLeftOver(vmid, what -> findings.found(vmid, what));
    }
    List<VolumeId> freed = new ArrayList<>();
    VolumeUsage usage = storages.usage();
    for (VolumeId disk : making.disks()) {
      if (usage.of(disk).isEmpty() && !isOnOtherContent(disk)) {
        storages.free(disk);
        freed.add(disk);
      }
    }
    if (empty.isPresent()) {
      store.delete(vmid);
    }
    tell(making, empty.isPresent(), freed);
  }

  /** Such a volume is never freed, so trying again would not help. */
  private boolean isOnOtherContent(VolumeId disk) throws IOException {
    return storages.config().storage(disk.storage()).filter(one -> !one.holdsImages()).isPresent();
  }

  private static boolean isEmpty(VmConfig config) {
    return config.without("lock").text().isBlank();
  }

  private void tell(Making making, boolean removed, List<VolumeId> freed) {
    String disks =
        (freed.size() == 1 ? "disk " : "disks ")
            + freed.stream().map(disk -> "'" + disk + "'").collect(Collectors.joining(", "));
    String guest = "VM " + making.vmid() + ", which was being made,";
    String what;
    if (removed) {
      what = guest + (freed.isEmpty() ? " was removed" : " and its " + disks + " were removed");
    } else if (!freed.isEmpty()) {
      what =
          disks + ", which nothing uses, " + (freed.size() == 1 ? "was removed" : "were removed");
    } else {
      return;
    }
    log.info("VM {}: {}", making.subject(), what);
    findings.found(making.subject(), what);
  }
}
