/** Cluster events, and the rounds that they wake. */
@NullMarked
package org.quorate.ha.watch;

import org.jspecify.annotations.NullMarked;
