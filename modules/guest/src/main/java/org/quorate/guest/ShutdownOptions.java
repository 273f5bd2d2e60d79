package org.quorate.guest;

import java.time.Duration;

/**
 * How a guest is shut down.
 *
 * @param force stop the guest when the timeout expires, instead of failing
 * @param forRestart the caller will start the guest again, so its {@link PendingRestart} stays
 */
public record ShutdownOptions(
    Duration timeout, boolean force, boolean ignoreLock, boolean forRestart) {}
