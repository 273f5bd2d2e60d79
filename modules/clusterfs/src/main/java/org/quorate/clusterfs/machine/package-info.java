/**
 * The machine of one node, put together: {@link org.quorate.clusterfs.machine.ClusterFs} gives each
 * input to the part it is for (the groups of {@code sync}, the tree, the epochs, the status values,
 * the log) and makes the view readers get. Its words, {@code Input} and {@code Command}, are those
 * of the package above.
 */
@NullMarked
package org.quorate.clusterfs.machine;

import org.jspecify.annotations.NullMarked;
