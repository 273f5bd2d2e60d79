/** Starts, stops and migrates guests with the host's own programs, {@code qm} and {@code pct}. */
@NullMarked
package org.quorate.ha.guestcalls.host;

import org.jspecify.annotations.NullMarked;
