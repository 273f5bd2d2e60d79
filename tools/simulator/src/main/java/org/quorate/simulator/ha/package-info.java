/** Runs the HA manager's machines in a simulated cluster with faults, from a seed. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.ha;
