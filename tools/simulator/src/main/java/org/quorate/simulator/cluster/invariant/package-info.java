/** What must hold when the HA machines run on the real cluster file system. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.cluster.invariant;
