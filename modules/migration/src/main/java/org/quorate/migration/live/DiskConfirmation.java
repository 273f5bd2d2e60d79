package org.quorate.migration.live;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ExplainedIOException;

/** The work on a paused guest's disks that must precede the commit but not the last memory. */
final class DiskConfirmation {
  /** How often the wait checks that the target still responds. */
  private static final Duration POLL = Duration.ofMillis(100);

  private final BooleanSupplier alive;
  private final FutureTask<Boolean> result;
  private final Thread thread;

  /**
   * Starts the work.
   *
   * @param alive whether the target still responds
   */
  DiskConfirmation(VmId vmid, BooleanSupplier alive, Uninterruptible.Action work) {
    this.alive = alive;
    result =
        new FutureTask<>(() -> {
          work.run();
          return true;
        });
    thread = Thread.ofVirtual().name("confirm-disks-" + vmid).start(result);
  }

  /**
   * Waits for its success, also in a cancelled task: it is too late to cancel the migration.
   *
   * @param quorate whether this node has quorum, without which the work cannot succeed
   */
  void await(BooleanSupplier quorate) throws IOException {
    Uninterruptible.run(() -> {
      while (!thread.join(POLL)) {
        if (!quorate.getAsBoolean()) {
          throw new ExplainedIOException(
              Message.of(
                  "migration.quorum-lost", "the cluster has no quorum (see 'pvecm status')"));
        }
        if (!alive.getAsBoolean()) {
          throw new IOException("the target node did not confirm the last disk writes");
        }
      }
      try {
        var done = Uninterruptible.resultOf(result);
      } catch (Refused | InvalidInput no) {
        throw new IOException(ErrorText.describe(no), no);
      }
    });
  }

  /** Ends the work, and returns when it can record nothing any more. */
  void cancel() throws InterruptedException {
    thread.interrupt();
    thread.join();
  }
}
