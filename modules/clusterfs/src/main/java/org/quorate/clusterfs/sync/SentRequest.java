package org.quorate.clusterfs.sync;

/** A local request that is in flight in a group. */
public record SentRequest(long id, int subtype, byte[] payload) {}
