/** Tests that need no running Corosync. */
@NullMarked
package org.quorate.corosync.ffm;

import org.jspecify.annotations.NullMarked;
