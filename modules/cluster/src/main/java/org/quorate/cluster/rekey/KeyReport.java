package org.quorate.cluster.rekey;

/**
 * A node's answer to a {@link KeyRequest}.
 *
 * @param key the SHA-256 of its key file
 * @param switching whether that key is new, and not confirmed yet
 */
public record KeyReport(String key, boolean switching) {}
