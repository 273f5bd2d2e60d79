/**
 * Whether a node without quorum takes over a newer corosync.conf from the others. The door is
 * {@link org.quorate.corosync.renewal.Renewal}; nothing here touches files or nodes.
 */
@NullMarked
package org.quorate.corosync.renewal;

import org.jspecify.annotations.NullMarked;
