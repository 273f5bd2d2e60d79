/** Decides which findings are notified. A pure state machine. */
@NullMarked
package org.quorate.health.alert;

import org.jspecify.annotations.NullMarked;
