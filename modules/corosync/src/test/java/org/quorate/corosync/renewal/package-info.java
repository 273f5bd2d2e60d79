/** Newer configurations. */
@NullMarked
package org.quorate.corosync.renewal;

import org.jspecify.annotations.NullMarked;
