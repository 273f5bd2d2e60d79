/** Keeps the queued writes of held guests on this host, by dropping its traffic to the storage. */
@org.jspecify.annotations.NullMarked
package org.quorate.fencing.barrier;
