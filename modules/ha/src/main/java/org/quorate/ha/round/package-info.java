/**
 * The rules by which the CRM's and the LRM's rounds are driven, for the daemon and the simulator:
 * when a node leaves a lock to others, what a round gives back, when a lease comes into force and
 * what is done only on a young one, and when a status is written.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.round;
