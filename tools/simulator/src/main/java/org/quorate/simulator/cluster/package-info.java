/** The real cluster file system, leases and HA machines together in one simulated world. */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.cluster;
