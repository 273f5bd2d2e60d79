/** Tests that need no running Corosync. */
@NullMarked
package org.quorate.corosync.cpg;

import org.jspecify.annotations.NullMarked;
