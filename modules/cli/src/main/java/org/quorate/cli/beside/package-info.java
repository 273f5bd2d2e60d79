/** {@code quorate ha} on hosts that keep Proxmox VE, in a process of its own. */
@NullMarked
package org.quorate.cli.beside;

import org.jspecify.annotations.NullMarked;
