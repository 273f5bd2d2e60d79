package org.quorate.clusterfs.client;

import java.time.Instant;

/**
 * A merge that discarded local changes.
 *
 * @param directory where they are saved, with a readable difference.txt
 */
public record DiscardedMerge(Instant time, int changes, String directory) {}
