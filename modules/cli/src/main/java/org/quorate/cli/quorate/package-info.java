/** The command {@code quorate}: features that have no Proxmox VE command. */
@org.jspecify.annotations.NullMarked
package org.quorate.cli.quorate;
