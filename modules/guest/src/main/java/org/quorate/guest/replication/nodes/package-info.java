/** What a replica's source asks of the node that keeps it. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.replication.nodes;
