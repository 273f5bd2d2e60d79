/** Faults for the cluster file system simulation, one small class each. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.clusterfs.fault;
