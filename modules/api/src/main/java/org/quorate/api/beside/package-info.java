/**
 * The HA methods on a host that keeps Proxmox VE. They run in the calling process, since there is
 * no quorate-api.
 */
@NullMarked
package org.quorate.api.beside;

import org.jspecify.annotations.NullMarked;
