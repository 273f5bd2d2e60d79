package org.quorate.clusterfs.client;

import java.time.Instant;

/**
 * One change of a file in a node's history.
 *
 * @param number in this node's history; other nodes use different numbers
 * @param time by the clock of the node that made it
 * @param node that made it; empty if a sync does not identify it
 * @param user of the operating system; empty if the change was made on another node
 * @param program that made it; empty if unknown
 * @param kind {@code found} (the file predates the history), {@code created}, {@code changed} or
 *     {@code removed}
 * @param other the path it was renamed from or to; empty if it was not renamed
 * @param first the tree's version after its first write; the same on every node
 * @param last the tree's version after its last write
 * @param synced made while this node was offline, and received when it rejoined
 * @param size bytes after the change
 */
public record HistoryEntry(
    long number,
    String path,
    Instant time,
    String node,
    String user,
    String program,
    String kind,
    boolean directory,
    String other,
    long first,
    long last,
    boolean synced,
    long size) {}
