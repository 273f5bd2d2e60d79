/** Tests that need no running Corosync. */
@NullMarked
package org.quorate.corosync.connection;

import org.jspecify.annotations.NullMarked;
