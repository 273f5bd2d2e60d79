package org.quorate.clusterfs;

/**
 * The holder of a lock directory.
 *
 * @param nodeid the node that acquired or last refreshed it
 * @param digest identifies exactly this state of the lock; every refresh changes it
 * @param mtimeSeconds when it was acquired or refreshed, by the holder's clock
 */
public record LockHolder(int nodeid, Digest digest, long mtimeSeconds) {}
