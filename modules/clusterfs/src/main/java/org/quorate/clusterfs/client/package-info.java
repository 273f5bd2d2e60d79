/**
 * The Java side of {@code /run/quorate/clusterfs.sock}: cluster membership, status values, cluster
 * log and lock owners, as a stream of events or by question. The door is {@link
 * org.quorate.clusterfs.client.ClusterFsClient}; configuration itself is read and written as plain
 * files under {@code /etc/pve}.
 *
 * <p>{@code ClusterInfo}, {@code ClusterNode}, {@code Durability} and {@code LockHolder} repeat
 * records of {@code org.quorate.clusterfs} on purpose: they are what the socket says, so that a
 * client depends neither on the machine nor on its changes.
 */
@NullMarked
package org.quorate.clusterfs.client;

import org.jspecify.annotations.NullMarked;
