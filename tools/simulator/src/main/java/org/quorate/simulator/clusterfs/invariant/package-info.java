/** Invariants that hold under all faults, one small class each, with a counter of its checks. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.clusterfs.invariant;
