/** {@code ./bench idle}: what the daemons of a node with many guests use while nothing happens. */
@NullMarked
package org.quorate.bench.idle;

import org.jspecify.annotations.NullMarked;
