package org.quorate.guest.lifecycle;

import java.io.IOException;
import org.quorate.guest.BootQueue;
import org.quorate.guest.GuestLocker;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.Ownership;
import org.quorate.guest.StartOptions;
import org.quorate.guest.cleanup.ExitWatcher;
import org.quorate.guest.process.QemuProcess;
import org.quorate.guest.runtime.MisplacedGuests;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts guests only after verifying that this node owns them. */
public final class GuardedStart {
  private static final Logger log = LoggerFactory.getLogger(GuardedStart.class);

  private final GuestLocker locker;
  private final BootQueue bootQueue;
  private final GuestStart start;
  private final Ownership ownership;
  private final MisplacedGuests misplaced;
  private final ExitWatcher endings;

  public GuardedStart(
      GuestLocker locker,
      BootQueue bootQueue,
      GuestStart start,
      Ownership ownership,
      MisplacedGuests misplaced,
      ExitWatcher endings) {
    this.locker = locker;
    this.bootQueue = bootQueue;

    this.start = start;
    this.ownership = ownership;
    this.misplaced = misplaced;
    this.endings = endings;
  }

  /** Starts the guest, provided that this node has quorum and owns it. */
  public void start(VmId vmid, StartOptions options, StartOverrides overrides, Progress progress)
      throws IOException, InterruptedException {
    ownership.await(vmid, ownership.notStarted(vmid), options.waitForQuorum(), progress);
    try (GuestLocks.Held held = locker.lock(vmid)) {
      startLocked(vmid, options, overrides, progress);
    }
  }

  /** As {@link org.quorate.guest.GuestDriver#startQueued}. */
  public boolean startQueued(VmId vmid, Progress progress)
      throws IOException, InterruptedException {
    ownership.await(vmid, ownership.notStarted(vmid), false, progress);
    try (GuestLocks.Held held = locker.lock(vmid)) {
      boolean queued = bootQueue.reason(vmid).isPresent();
      if (queued) {
        startLocked(vmid, StartOptions.DEFAULT, StartOverrides.NOTHING, progress);
      }
      return queued;
    }
  }

  private void startLocked(
      VmId vmid, StartOptions options, StartOverrides overrides, Progress progress)
      throws IOException, InterruptedException {
    QemuProcess process =
        start.start(
            vmid,
            options.ignoreLock(),
            options.recovered(),
            overrides,
            () -> ownership.requirePresent(ownership.notStarted(vmid)),
            progress);
    requireStillOurs(vmid);
    log.info("VM {} started with PID {}", vmid, process.pid());
    endings.expect(vmid, process);
    bootQueue.settle(vmid);
  }

  /** QEMU may take long to start; another node may have taken over the guest meanwhile. */
  private void requireStillOurs(VmId vmid) throws IOException, InterruptedException {
    boolean lost = ownership.isLost();
    if (lost || misplaced.isElsewhere(vmid)) {
      start.undo(vmid);
      throw new Refused(
          "VM "
              + vmid
              + " was stopped right after its start, because "
              + (lost ? "this node lost quorum, see 'pvecm status'" : "it moved to another node"));
    }
  }
}
