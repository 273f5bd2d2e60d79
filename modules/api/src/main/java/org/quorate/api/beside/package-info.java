/**
 * The HA methods on a host that keeps Proxmox VE, answered in the process that asks: no quorate-api
 * runs there.
 */
@NullMarked
package org.quorate.api.beside;

import org.jspecify.annotations.NullMarked;
