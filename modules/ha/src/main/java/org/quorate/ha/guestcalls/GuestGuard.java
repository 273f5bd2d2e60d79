package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.quorate.model.InvalidInput;
import org.quorate.model.ServiceId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops this node's HA guests when the node has lost contact with the cluster. The guest list is
 * kept in a file, for a daemon that starts while {@code /etc/pve} is unavailable.
 */
public final class GuestGuard {
  private static final Logger LOG = LoggerFactory.getLogger(GuestGuard.class);
  private static final int LOOK_MS = 50;

  private final Path record;
  private final GuestProcesses processes;

  /** Queries the LRM's jobs; set once when the daemon is wired. */
  private final AtomicReference<BooleanSupplier> startUnderWay = new AtomicReference<>(() -> false);

  /** Empty if the list is unreadable; it is then impossible to prove that no guest runs. */
  private volatile Optional<Set<ServiceId>> guests;

  /**
   * @param record survives this process but not a reboot: {@code /run/quorate/ha-guests}
   */
  public GuestGuard(Path record, GuestProcesses processes) {
    this.record = record;
    this.processes = processes;
    this.guests = read(record);
  }

  /**
   * Sets the callback that reports whether an earlier command may still start a guest, and cancels
   * that command.
   */
  public void ordersBy(BooleanSupplier cancelStarts) {
    startUnderWay.set(cancelStarts);
  }

  /**
   * Records the node's HA guests; call before any of them is started.
   *
   * @throws IOException if the list cannot be written; no further guest may be started then
   */
  public void protect(Set<ServiceId> now) throws IOException {
    if (!guests.equals(Optional.of(now))) {
      DurableFile.writeUnsynced(
          record, new TreeSet<>(now).stream().map(ServiceId::toString).toList());

      guests = Optional.of(Set.copyOf(now));
    }
  }

  /** As {@link #protect}, but keeps the recorded guests; an unreadable list stays unknown. */
  public void add(Set<ServiceId> more) throws IOException {
    Optional<Set<ServiceId>> known = guests;
    if (known.isPresent()) {
      Set<ServiceId> all = new TreeSet<>(known.get());
      all.addAll(more);
      protect(all);
    }
  }

  /**
   * Kills the running HA guests.
   *
   * @return whether none runs and none is about to start; call again otherwise
   */
  public boolean stopAll() {
    // Order matters: no new start is allowed, so a guest that is not starting now cannot come up
    // later.
    boolean coming = startUnderWay.get().getAsBoolean();
    return guests.map(known -> processes.stop(known, LOOK_MS)).orElse(false) && !coming;
  }

  /** The guests listed in such a file; empty if it cannot be read. */
  public static Optional<Set<ServiceId>> read(Path record) {
    try {
      return Optional.of(
          Files.exists(record)
              ? ReadLimit.DEFAULT.readLines(record).stream()
                  .map(ServiceId::parse)
                  .collect(Collectors.toUnmodifiableSet())
              : Set.of());
    } catch (IOException | InvalidInput broken) {
      LOG.error(
          "cannot determine which HA guests run on this node: {}: {}", record, broken.getMessage());
      return Optional.empty();
    }
  }
}
