/** Invariants that are checked after every event, one small class each. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.ha.invariant;
