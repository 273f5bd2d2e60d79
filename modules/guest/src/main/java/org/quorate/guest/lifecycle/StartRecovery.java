package org.quorate.guest.lifecycle;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.quorate.guest.BootQueue;
import org.quorate.guest.GuestLocks;
import org.quorate.guest.PendingRestart;
import org.quorate.guest.runtime.QemuProcesses;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.Recovery;

/** Recovers {@link GuestStart#KIND}. */
public record StartRecovery(
    Journal journal,
    GuestLocks locks,
    QemuProcesses processes,
    BootQueue bootQueue,
    GuestStart start)
    implements Recovery {
  @Override
  public Outcome recover(Operation operation, Progress progress)
      throws IOException, InterruptedException {
    VmId vmid = VmId.parse(operation.subject());
    try (GuestLocks.Held held = locks.take(vmid, Duration.ZERO)) {
      if (held == null || journal.find(Hibernation.KIND, operation.subject()).isPresent()) {
        return Outcome.RETRY;
      }
      Optional<Operation> current = journal.find(GuestStart.KIND, operation.subject());
      if (current.isPresent() && processes.find(vmid).isPresent()) {
        finish(vmid, current.get(), progress);
      }
      return Outcome.DONE;
    }
  }

  /**
   * A QEMU that never ran may lack its link states and limits, and the permission to run is
   * outdated: the start is repeated.
   */
  private void finish(VmId vmid, Operation operation, Progress progress)
      throws IOException, InterruptedException {
    if (!Hibernation.runState(processes, vmid).equals("prelaunch")) {
      bootQueue.settle(vmid);
      start.complete(vmid, progress);
      return;
    }
    if (!operation.details().containsKey(GuestStart.OVERRIDDEN)) {
      PendingRestart.begin(journal, vmid, Instant.now()).close();
    }
    start.undo(vmid);
    progress.line("its start was interrupted before the guest ran, and its QEMU was stopped");
  }
}
