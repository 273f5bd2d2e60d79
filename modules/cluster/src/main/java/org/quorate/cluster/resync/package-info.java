/** Updates the corosync.conf of a node that was offline while it changed. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.resync;
