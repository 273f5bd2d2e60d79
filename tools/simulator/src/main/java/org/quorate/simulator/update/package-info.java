/** Runs the rolling update in a simulated cluster with faults. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.update;
