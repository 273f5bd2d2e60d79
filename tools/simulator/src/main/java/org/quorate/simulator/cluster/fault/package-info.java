/** The faults of a node's cluster file system and Corosync. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.cluster.fault;
