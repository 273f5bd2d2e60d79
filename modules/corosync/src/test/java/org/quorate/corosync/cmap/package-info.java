/** Tests that need no running Corosync. */
@NullMarked
package org.quorate.corosync.cmap;

import org.jspecify.annotations.NullMarked;
