/**
 * How long a node that has lost the cluster may still act, and how long the other nodes wait for
 * it. Pure: no clock, thread, file or socket. {@link org.quorate.fencing.lease.Lease} has the
 * arithmetic, and {@code docs/internals/design/0010-leases.md} the proof.
 */
@NullMarked
package org.quorate.fencing.lease;

import org.jspecify.annotations.NullMarked;
