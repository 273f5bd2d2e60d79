/** Measures a guest's downtime, phase by phase, when its node loses power. */
@NullMarked
package org.quorate.bench.failover;

import org.jspecify.annotations.NullMarked;
