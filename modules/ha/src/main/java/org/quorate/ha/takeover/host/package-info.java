/** The systemd units of a host, and the inspection of its HA state. */
@NullMarked
package org.quorate.ha.takeover.host;

import org.jspecify.annotations.NullMarked;
