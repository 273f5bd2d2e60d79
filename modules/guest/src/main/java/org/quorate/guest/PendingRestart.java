package org.quorate.guest;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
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

  /**
   * Shuts a running guest down. If the wait fails or is cancelled, the guest may still go down; the
   * recovery then starts it.
   */
  public static PendingRestart shutDown(
      Journal journal,
      GuestDriver driver,
      VmId vmid,
      Instant now,
      Duration timeout,
      Progress progress)
      throws IOException, InterruptedException {
    PendingRestart restart = begin(journal, vmid, now.plus(timeout));
    boolean down = false;
    try {
      driver.shutdown(vmid, new ShutdownOptions(timeout, false, false, true), progress);
      down = true;
      return restart;
    } catch (Refused refused) {
      if (driver.running(vmid)) {
        restart.finish();
      }
      throw refused;
    } finally {
      if (!down) {
        restart.close();
      }
    }
  }

  /** Shuts a running guest down and starts it again, unless another task stops it meanwhile. */
  public static void reboot(
      Journal journal, GuestDriver driver, VmId vmid, Duration timeout, Progress progress)
      throws IOException, InterruptedException {
    try (PendingRestart restart =
        shutDown(journal, driver, vmid, Instant.now(), timeout, progress)) {
      if (restart.isCancelled() && !driver.running(vmid)) {
        throw new IOException(
            driver.type().label(vmid)
                + " is not restarted: another task has stopped or migrated it");
      }
      driver.startAfterShutdown(vmid, progress);
      restart.finish();
    }
  }

  /** Cancels the guest's restarts. A failure is only logged: it must not prevent a stop. */
  public static void cancel(Journal journal, VmId vmid) {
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
