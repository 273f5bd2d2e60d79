package org.quorate.health.backup;

/**
 * The newest archive of a guest that still exists. Archives are named by volume ID, or by path if
 * they are on no storage.
 *
 * @param made the archive of the last successful backup; empty text if it is unknown
 * @param name {@code made}, or another if that is gone; empty text if there is none
 * @param time of that backup in seconds since 1970, or 0 if there is none
 */
public record KeptArchive(String made, String name, long time) {}
