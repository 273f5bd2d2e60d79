/**
 * Access to fence devices for the daemon and for operators: one run at a time for each device,
 * checks, and switching a node's power. {@link org.quorate.ha.fencing.device.FenceControl} wires
 * it.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.fencing.device;
