/** The heartbeat guest: building its kernel and initramfs, and reading its heartbeats. */
@NullMarked
package org.quorate.lab.heartbeat;

import org.jspecify.annotations.NullMarked;
