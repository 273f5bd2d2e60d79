package org.quorate.clusterfs;

/**
 * The time of a step, read by the adapter.
 *
 * @param wallSeconds seconds since 1970; sent as mtime, and not used for local decisions
 * @param monotonicMillis milliseconds of a monotonic clock; all timers use it
 */
public record Now(long wallSeconds, long monotonicMillis) {}
