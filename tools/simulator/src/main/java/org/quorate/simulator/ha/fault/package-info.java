/** Faults for the HA simulation, one small class each. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.ha.fault;
