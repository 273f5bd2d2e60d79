package org.quorate.operations.journal;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.quorate.operations.tasks.CurrentTask;

/**
 * A kind of long operation. Names of kinds and phases are stored on disk: a later release must
 * still recover them.
 *
 * @param name lower-case words joined by hyphens, such as {@code disk-reassign}
 * @param phases every phase that a record can be in; a new record is in the first
 * @param retryInterval the delay between two attempts to recover a record
 */
public record OperationKind(
    String name, Lifetime lifetime, List<String> phases, Duration retryInterval) {
  private static final Duration DEFAULT_RETRY_INTERVAL = Duration.ofSeconds(5);

  /** Whether records outlive a reboot of the node. */
  public enum Lifetime {
    /** For changes to disks and files. */
    PERSISTENT,
    /** For the state of processes, which a reboot ends too. */
    UNTIL_REBOOT
  }

  public OperationKind {
    phases = List.copyOf(phases);
    if (!name.matches("[a-z]+(-[a-z]+)*") || phases.isEmpty()) {
      throw new IllegalArgumentException("invalid operation kind: " + name + " " + phases);
    }
  }

  public static OperationKind persistent(String name, String... phases) {
    return new OperationKind(name, Lifetime.PERSISTENT, List.of(phases), DEFAULT_RETRY_INTERVAL);
  }

  public static OperationKind untilReboot(String name, String... phases) {
    return new OperationKind(name, Lifetime.UNTIL_REBOOT, List.of(phases), DEFAULT_RETRY_INTERVAL);
  }

  public OperationKind retriedEvery(Duration interval) {
    return new OperationKind(name, lifetime, phases, interval);
  }

  String id(String subject) {
    return name + "/" + subject;
  }

  /** A record in the first phase that belongs to the current task. It is not written yet. */
  public Operation of(String subject) {
    return new Operation(this, subject, CurrentTask.upid(), phases.getFirst(), List.of(), Map.of());
  }
}
