/** Emptying a node for maintenance, compared with bare QEMU migrations. */
@NullMarked
package org.quorate.bench.evacuate;

import org.jspecify.annotations.NullMarked;
