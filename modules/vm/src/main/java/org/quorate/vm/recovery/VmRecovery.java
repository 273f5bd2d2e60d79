package org.quorate.vm.recovery;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.quorate.blocks.StorageDaemon;
import org.quorate.guest.RecoveryListener;
import org.quorate.guest.disk.ReassignmentRecord;
import org.quorate.guest.recovery.VmOperationKinds;
import org.quorate.guest.snapshot.SnapshotTree;
import org.quorate.guest.volume.Allocation;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery;
import org.quorate.operations.journal.Recovery.Outcome;
import org.quorate.operations.schedule.Scheduler;
import org.quorate.vm.clone.Clones;
import org.quorate.vm.cloudinit.CloudInit;
import org.quorate.vm.disk.Disks;
import org.quorate.vm.disk.Reassignment;
import org.quorate.vm.lifecycle.Hibernation;
import org.quorate.vm.lifecycle.HibernationRecovery;
import org.quorate.vm.lifecycle.StartRecovery;
import org.quorate.vm.runtime.GuestFreeze;
import org.quorate.vm.snapshot.Snapshots;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers the recovery of each kind of operation on VMs and storages with the journal. See
 * docs/internals/design/0016-operation-journal.md.
 *
 * @param run the directory of the guests' sockets and of QEMU's tools
 * @param parts the operations on VMs that other modules implement
 */
public record VmRecovery(
    Journal journal,
    Path run,
    Reattach reattach,
    OrphanedAllocations allocations,
    Reassignment reassignment,
    Disks disks,
    Snapshots snapshots,
    Clones clones,
    HibernationRecovery hibernations,
    StartRecovery starts,
    GuestFreeze freeze,
    CloudInit cloudInit,
    StorageRecovery storages,
    List<Part> parts) {
  /** Another module's operations on VMs. */
  public interface Part {
    /** What {@link #detect} lists, for messages. */
    String leftovers();

    /** The interrupted operations that have no record. */
    List<Operation> detect() throws IOException;

    void register(Order order);
  }

  /** What the recovery of a kind may have to wait for. */
  public interface Order {
    /** Waits for the first attempt to reattach to the VM whose ID begins the subject. */
    Recovery afterReattaching(Recovery recovery);

    /** Waits until no QEMU tool of the previous daemon can still use the volumes. */
    Recovery afterTools(Recovery recovery);
  }

  private static final Logger LOG = LoggerFactory.getLogger(VmRecovery.class);
  private static final Duration UNMOUNT_INTERVAL = Duration.ofSeconds(10);

  /**
   * Detects the interrupted operations that have no record, and lets the journal's loop recover
   * all. It does not wait for them. Call it once, when /etc/pve is mounted; after an exception it
   * can be repeated.
   *
   * @param findings receives the reports of the operations whose task is unknown
   */
  public void start(Scheduler scheduler, RecoveryListener findings) throws IOException {
    List<Operation> guests = reattach.detect();
    List<Operation> detected = new ArrayList<>(guests);
    detected.addAll(detect("QEMU tools", () -> StorageDaemon.detect(run)));

    detected.addAll(storages.detect());
    parts.forEach(part -> detected.addAll(detect(part.leftovers(), part::detect)));
    detected.forEach(journal::detected);
    register(guests, new Reports(findings));
    scheduler.every("storage-unmount", UNMOUNT_INTERVAL, storages::unmountRemoved);
    scheduler.every(
        "volume-reservations", UNMOUNT_INTERVAL, () -> storages.releaseVolumes(journal));
  }

  private interface Detection {
    List<Operation> run() throws IOException;
  }

  /** A failure must not leave running guests and incoming migrations without supervision. */
  private static List<Operation> detect(String what, Detection detection) {
    try {
      return detection.run();
    } catch (IOException unreadable) {
      LOG.warn(
          "cannot list the {} left over from the previous run of quorate-api: {}",
          what,
          ErrorText.describe(unreadable));
      return List.of();
    }
  }

  private void register(List<Operation> guests, Reports reports) {
    ReattachBarrier barrier = new ReattachBarrier(guests);
    Map<VmId, Reattach.Attempts> unattached = new ConcurrentHashMap<>();
    for (Operation guest : guests) {
      VmId vmid = VmId.parse(guest.subject());
      unattached.put(vmid, attempts(vmid, reports));
    }
    reattach
        .locker()
        .beforeOperations(vmid -> {
          Reattach.Attempts attempts = unattached.get(vmid);
          if (attempts != null) {
            attempts.beforeOperation();
          }
        });
    journal.register(
        VmOperationKinds.REATTACH,
        (operation, log) -> reattach(operation, unattached, barrier, reports));
    journal.register(
        Allocation.KIND, afterHelpers(barrier.before(reports.of(allocations::recover))));
    journal.register(ReassignmentRecord.KIND, barrier.before(reports.of(reassignment::recover)));
    journal.register(Disks.RESIZE, barrier.before(reports.of(disks::recoverResize)));

    journal.register(
        Snapshots.KIND, barrier.before(afterResume(unattached, reports.of(snapshots::recover))));
    journal.register(
        Clones.TEMPLATE_CONVERSION, barrier.before(reports.of(clones.templates()::recover)));
    journal.register(Hibernation.KIND, afterHelpers(barrier.before(reports.of(hibernations))));
    journal.register(VmOperationKinds.START, barrier.before(reports.of(starts)));

    journal.register(GuestFreeze.KIND, freeze::recover);
    journal.register(CloudInit.KIND, barrier.before(reports.of(cloudInit::recover)));

    journal.register(StorageDaemon.KIND, (operation, log) -> StorageDaemon.recover(run, operation));

    journal.register(StorageRecovery.KIND, storages::recover);
    Order order =
        new Order() {
          @Override
          public Recovery afterReattaching(Recovery recovery) {
            return barrier.before(reports.of(recovery));
          }

          @Override
          public Recovery afterTools(Recovery recovery) {
            return afterHelpers(recovery);
          }
        };
    parts.forEach(part -> part.register(order));
  }

  /**
   * @param unattached the guests for which no attempt has succeeded yet
   */
  private Outcome reattach(
      Operation operation,
      Map<VmId, Reattach.Attempts> unattached,
      ReattachBarrier barrier,
      Reports reports)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(operation.subject());
    Reattach.Attempts attempts = unattached.computeIfAbsent(vmid, _ -> attempts(vmid, reports));
    try {
      Outcome outcome = attempts.next();
      if (outcome == Outcome.DONE) {
        unattached.remove(vmid);
      }
      return outcome;
    } finally {
      barrier.open(vmid);
    }
  }

  private Reattach.Attempts attempts(VmId vmid, Reports reports) {
    Consumer<String> faults = fault -> reports.findings().fault(vmid, fault);
    return reattach.new Attempts(vmid, reports.toInterruptedTasks(vmid), faults, journal::detected);
  }

  /** Only the lock of an incomplete snapshot tells {@link Reattach} to resume the guest. */
  private static Recovery afterResume(Map<VmId, Reattach.Attempts> unattached, Recovery recovery) {
    return (operation, log) -> {
      Reattach.Attempts attempts = unattached.get(VmId.parse(operation.subject()));
      return operation.phase().equals(SnapshotTree.PREPARE)
              && attempts != null
              && !attempts.hasResumed()
          ? Outcome.RETRY
          : recovery.recover(operation, log);
    };
  }

  /**
   * A QEMU tool of the previous daemon may still use the volumes that the recovery frees or
   * changes.
   */
  private Recovery afterHelpers(Recovery recovery) {
    return (operation, log) ->
        journal.list(StorageDaemon.KIND).isEmpty()
            ? recovery.recover(operation, log)
            : Outcome.RETRY;
  }
}
