package org.quorate.ha.watchdog;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import org.quorate.fencing.lease.WatchdogUse.Holder;
import org.quorate.ha.guestcalls.GuestGuard;
import org.quorate.model.ServiceId;

/**
 * Determines from quorate-ha's state files, for another process, whether that daemon protects a
 * guest. It does if the guest is among those that it would stop, and its LRM holds lock and
 * watchdog on a lease fresh enough to start a guest. If this node were partitioned, an unprotected
 * incoming guest would keep running while it is recovered elsewhere.
 */
public final class Protection {
  public static final String WATCHDOG = "ha-watchdog";
  public static final String GUESTS = GuestGuard.RECORD;

  private final Path watchdog;
  private final Path guests;
  private final LongSupplier bootMs;

  /**
   * @param run {@code /run/quorate}
   * @param bootMs the keeper's clock: milliseconds since boot
   */
  public Protection(Path run, LongSupplier bootMs) {
    this.watchdog = run.resolve(WATCHDOG);
    this.guests = run.resolve(GUESTS);
    this.bootMs = bootMs;
  }

  /** Whether the guest may come up here now. */
  public boolean covers(ServiceId sid) {
    WatchdogRecord record = WatchdogRecord.read(watchdog);
    Long began = record.beganMs().get(Holder.LRM);
    Optional<Set<ServiceId>> known = GuestGuard.read(guests);
    return began != null
        && record.terms().isPresent()
        && record.terms().get().lease().mayStart(bootMs.getAsLong() - began)
        && known.isPresent()
        && known.get().contains(sid);
  }
}
