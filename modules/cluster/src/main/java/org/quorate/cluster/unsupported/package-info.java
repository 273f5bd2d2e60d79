/** Finds the settings in /etc/pve of Proxmox VE's features that Quorate does not have. */
@NullMarked
package org.quorate.cluster.unsupported;

import org.jspecify.annotations.NullMarked;
