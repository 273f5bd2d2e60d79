/** The units of a host with systemd, and what is seen of its HA. */
@NullMarked
package org.quorate.ha.takeover.host;

import org.jspecify.annotations.NullMarked;
