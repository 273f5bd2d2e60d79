/**
 * The handover of a node's HA between Proxmox VE's managers and Quorate's: the preconditions and
 * the sequence of steps. Pure except for the port to the host's units.
 */
@NullMarked
package org.quorate.ha.takeover;

import org.jspecify.annotations.NullMarked;
