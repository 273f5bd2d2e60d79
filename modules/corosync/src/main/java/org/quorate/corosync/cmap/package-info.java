/**
 * Corosync's configuration and runtime values (libcmap). The entry point is {@link
 * org.quorate.corosync.cmap.Cmap}.
 */
@NullMarked
package org.quorate.corosync.cmap;

import org.jspecify.annotations.NullMarked;
