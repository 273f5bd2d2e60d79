/**
 * One node's assembled state machine. {@link org.quorate.clusterfs.machine.ClusterFs} dispatches
 * each input to its component (the groups of {@code sync}, the tree, the epochs, the status values,
 * the log) and builds the readers' view. Its {@code Input} and {@code Command} types are in the
 * parent package.
 */
@NullMarked
package org.quorate.clusterfs.machine;

import org.jspecify.annotations.NullMarked;
