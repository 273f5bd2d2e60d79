/**
 * The rules for driving the CRM's and the LRM's rounds, shared by the daemon and the simulator:
 * when a node leaves a lock to others, which locks a round releases, when a lease takes effect,
 * what requires a fresh lease, and when a status is written.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.round;
