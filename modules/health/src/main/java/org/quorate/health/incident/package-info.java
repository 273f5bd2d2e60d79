/** Follows node failures and their guests. A pure state machine. */
@NullMarked
package org.quorate.health.incident;

import org.jspecify.annotations.NullMarked;
