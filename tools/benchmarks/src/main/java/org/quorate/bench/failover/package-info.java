/** How long a guest is away when its node loses power, phase by phase. */
@NullMarked
package org.quorate.bench.failover;

import org.jspecify.annotations.NullMarked;
