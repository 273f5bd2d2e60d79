/**
 * Scenarios: the HA machines of a small cluster, run in turn by a script of commands, with every
 * event logged. Timing and order match the simulator of Proxmox VE's HA manager, so that its
 * recordings can be compared event by event.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.simulator.scenario;
