/**
 * Membership and quorum: quorum notifications (libquorum) and votes (libvotequorum). The entry
 * points are {@link org.quorate.corosync.quorum.QuorumWatch} and {@link
 * org.quorate.corosync.quorum.VoteQuorum}.
 */
@NullMarked
package org.quorate.corosync.quorum;

import org.jspecify.annotations.NullMarked;
