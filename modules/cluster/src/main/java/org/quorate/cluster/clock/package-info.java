/** How far the clocks of hosts are apart. Nothing that keeps guests safe depends on it. */
@org.jspecify.annotations.NullMarked
package org.quorate.cluster.clock;
