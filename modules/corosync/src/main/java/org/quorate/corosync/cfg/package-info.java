/**
 * Corosync's link state and configuration reload (libcfg). The entry point is {@link
 * org.quorate.corosync.cfg.Cfg}.
 */
@NullMarked
package org.quorate.corosync.cfg;

import org.jspecify.annotations.NullMarked;
