package org.quorate.guest.recovery;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.disk.DiskMove;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.migration.nodes.Cluster;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.guest.vmfiles.GuestSettings;
import org.quorate.guest.vmfiles.VmConfigStore;
import org.quorate.guest.volume.Allocation;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.storage.VolumeId;
import org.quorate.storage.node.Storages;
import org.quorate.storage.usage.VolumeUsage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Cleans up guests and disks whose creation was interrupted by a daemon or node failure. A guest
 * that has only its lock is removed, and so is each disk that no configuration in the cluster
 * references.
 */
public record OrphanedAllocations(
    GuestSettings settings,
    VmConfigStore store,
    Storages storages,
    GuestLocks locks,
    QemuProcesses processes,
    GuestLocks allocationLocks,
    Journal journal,
    DiskMove.Factory diskMoveFactory,
    Cluster cluster) {
  private static final Logger log = LoggerFactory.getLogger(OrphanedAllocations.class);

  /** A running allocation, or any other operation on the guest, has priority. */
  private static final Duration NO_WAIT = Duration.ZERO;

  /** Recovers an {@link Allocation}. Nothing is freed without quorum. */
  Outcome recover(Operation operation, Progress progress) throws IOException, InterruptedException {
    if (!cluster.quorate()) {
      return Outcome.RETRY;
    }
    VmId vmid = Allocation.of(operation).vmid();
    try (GuestLocks.Held allocating = allocationLocks.take(vmid, NO_WAIT);
        GuestLocks.Held held = allocating == null ? null : locks.take(vmid, NO_WAIT)) {
      if (held == null || ReassignmentRecord.isPendingFor(journal, vmid)) {
        return Outcome.RETRY;
      }
      Optional<Operation> current = journal.find(Allocation.KIND, operation.subject());
      if (current.isPresent()) { // else it was finished meanwhile
        undo(Allocation.of(current.get()), progress);
        journal.remove(Allocation.KIND, operation.subject()); // before its names can be reused
      }
      return Outcome.DONE;
    }
  }

  /** Whether the guest was being created, so that {@link #recover} decides on its removal. */
  boolean isBeingCreated(VmId vmid) throws IOException {
    return journal.list(Allocation.KIND).stream()
        .filter(operation -> operation.subject().startsWith(vmid + "."))
        .anyMatch(operation -> Allocation.of(operation).newGuest());
  }

  private void undo(Allocation allocation, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = allocation.vmid();
    NodeName owner = store.everywhere().get(vmid);
    if (owner != null && !owner.equals(settings.node())) {
      log.warn(
          "VM {} is now on {}: run 'qm disk rescan' there to find its incomplete disks",
          vmid,
          owner);
      return;
    }
    Optional<VmConfig> empty =
        store.read(vmid).filter(config -> allocation.newGuest() && isEmpty(config));
    if (empty.isPresent()) {
      // A configuration that cannot be written cannot be removed either, so fail early.
      store.write(vmid, empty.get());
    }
    if (processes.find(vmid).isPresent()) {
      // A copy may still be writing to a disk that is about to be freed.
      diskMoveFactory.resolveInterrupted(vmid, progress::line);
    }
    List<VolumeId> freed = new ArrayList<>();
    VolumeUsage usage = storages.usage();
    for (VolumeId disk : allocation.disks()) {
      if (usage.of(disk).isEmpty() && !isOnOtherContent(disk)) {
        storages.free(disk);
        freed.add(disk);
      }
    }
    if (empty.isPresent()) {
      store.delete(vmid);
    }
    report(allocation, empty.isPresent(), freed, progress);
  }

  /** Such a volume is never freed, so trying again would not help. */
  private boolean isOnOtherContent(VolumeId disk) throws IOException {
    return storages.config().storage(disk.storage()).filter(one -> !one.holdsImages()).isPresent();
  }

  private static boolean isEmpty(VmConfig config) {
    return config.without("lock").text().isBlank();
  }

  private static void report(
      Allocation allocation, boolean removed, List<VolumeId> freed, Progress progress) {
    String disks =
        (freed.size() == 1 ? "disk " : "disks ")
            + freed.stream().map(disk -> "'" + disk + "'").collect(Collectors.joining(", "));
    String guest = "the incomplete VM " + allocation.vmid();
    String what;
    if (removed) {
      what = guest + (freed.isEmpty() ? " was removed" : " and its " + disks + " were removed");
    } else if (!freed.isEmpty()) {
      what = "the orphaned " + disks + " " + (freed.size() == 1 ? "was removed" : "were removed");
    } else {
      return;
    }
    progress.line(what);
  }
}
