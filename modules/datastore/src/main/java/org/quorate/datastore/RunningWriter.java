package org.quorate.datastore;

/**
 * A backup or sync that has begun and not ended, on any host.
 *
 * @param name for {@link Datastore#abortWriter}
 * @param started in seconds since 1970 by that host's clock, for display only
 */
public record RunningWriter(String name, String host, long started) {}
