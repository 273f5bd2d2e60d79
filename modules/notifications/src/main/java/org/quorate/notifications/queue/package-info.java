/** Queues that retry a notification until each of its targets has it. */
@NullMarked
package org.quorate.notifications.queue;

import org.jspecify.annotations.NullMarked;
