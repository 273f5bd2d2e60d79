/**
 * Invariants that hold whatever goes wrong, one small object each, with a counter of its checks.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.clusterfs.invariant;
