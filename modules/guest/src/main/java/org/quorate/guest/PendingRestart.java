package org.quorate.guest;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.process.Uninterruptible;
import org.quorate.operations.journal.Journal;
import org.quorate.operations.journal.Operation;
import org.quorate.operations.journal.OperationKind;
import org.quorate.operations.journal.RunningOperation;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal record that a guest ran before an operation shut it down. Closing it without {@link
 * #finish} leaves the start to the recovery. Any other start, stop or migration of the guest on
 * this node cancels it. After a reboot, {@code onboot} decides instead.
 */
public final class PendingRestart implements AutoCloseable {
  /** The subject is the guest's ID and a random one. */
  public static final OperationKind KIND =
      OperationKind.untilReboot("guest-restart", "pending").retriedEvery(Duration.ofSeconds(2));

  private static final Logger LOG = LoggerFactory.getLogger(PendingRestart.class);
  private static final String VMID = "vmid";
  private static final String TARGET = "node";
  private static final String DEADLINE = "deadline";

  /** This node does not see a stop on a migration's target, so it must not start the guest late. */
  private static final Duration REMOTE_START_LIMIT = Duration.ofMinutes(5);

  /** Set during {@link #keepDuring}. */
  private static final ThreadLocal<VmId> KEPT = new ThreadLocal<>();

  private final Journal journal;
  private final RunningOperation running;

  private PendingRestart(Journal journal, RunningOperation running) {
    this.journal = journal;
    this.running = running;
  }

  /**
   * Call it before the shutdown is requested.
   *
   * @param deadline when the shutdown times out
   */
  public static PendingRestart begin(Journal journal, VmId vmid, Instant deadline)
      throws IOException {
    Operation operation =
        KIND.of(vmid + "." + UUID.randomUUID()).with(VMID, vmid).with(DEADLINE, deadline);
    return new PendingRestart(journal, journal.begin(operation));
  }

  /** Cancels the guest's restarts. A failure is only logged: it must not prevent a stop. */
  public static void cancel(Journal journal, VmId vmid) {
    if (vmid.equals(KEPT.get())) {
      return;
    }
    try {
      for (Operation operation : journal.list(KIND)) {
        if (operation.subject().startsWith(vmid + ".")) {
          journal.remove(KIND, operation.subject());
        }
      }
    } catch (IOException failed) {
      LOG.warn("guest {}: cannot cancel its pending restart: {}", vmid, failed.getMessage());
    }
  }

  public static VmId vmid(Operation operation) {
    return VmId.parse(operation.detail(VMID));
  }

  /** The node to which the operation may have moved the guest. */
  public static Optional<NodeName> target(Operation operation) {
    return Optional.ofNullable(operation.details().get(TARGET)).map(NodeName::new);
  }

  /** Until when the shutdown may still complete, or the guest may be started on the target. */
  public static Instant deadline(Operation operation) {
    return Instant.parse(operation.detail(DEADLINE));
  }

  /** Runs the operation's own shutdown or migration, which cancels no restart. */
  public void keepDuring(Uninterruptible.Action step) throws IOException, InterruptedException {
    KEPT.set(vmid(running.operation()));
    try {
      step.run();
    } finally {
      KEPT.remove();
    }
  }

  /** Call it with the guest's lock held, before its configuration moves. */
  public void allowOn(NodeName target, Instant now) throws IOException {
    if (!isCancelled()) {
      running.update(
          operation -> operation.with(TARGET, target).with(DEADLINE, now.plus(REMOTE_START_LIMIT)));
    }
  }

  /** Whether another task has started, stopped or migrated the guest. */
  public boolean isCancelled() throws IOException {
    return journal.find(KIND, running.operation().subject()).isEmpty();
  }

  /** Removes the record: the guest runs again, or must not be started. */
  public void finish() throws IOException {
    running.finish();
  }

  @Override
  public void close() {
    running.close();
  }
}
