/**
 * A node's HA changes hands between Proxmox VE's managers and Quorate's: what has to be so, and the
 * steps in their order. Pure but for the port to the host's units.
 */
@NullMarked
package org.quorate.ha.takeover;

import org.jspecify.annotations.NullMarked;
