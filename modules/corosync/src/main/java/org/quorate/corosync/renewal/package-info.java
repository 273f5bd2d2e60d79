/**
 * Decides whether a node without quorum adopts a newer corosync.conf from other nodes. The entry
 * point is {@link org.quorate.corosync.renewal.Renewal}; nothing here accesses files or nodes.
 */
@NullMarked
package org.quorate.corosync.renewal;

import org.jspecify.annotations.NullMarked;
