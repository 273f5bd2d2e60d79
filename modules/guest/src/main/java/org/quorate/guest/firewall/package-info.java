/**
 * Finds the settings of Proxmox VE's firewall that are enabled, and that Quorate does not enforce.
 */
@NullMarked
package org.quorate.guest.firewall;

import org.jspecify.annotations.NullMarked;
