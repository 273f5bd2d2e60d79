/** Simulated users: their changes, and the answers they got. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.clusterfs.workload;
