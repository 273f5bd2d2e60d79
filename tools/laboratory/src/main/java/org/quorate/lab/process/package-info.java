/** Host processes: running commands with a timeout, and identifying processes despite PID reuse. */
@NullMarked
package org.quorate.lab.process;

import org.jspecify.annotations.NullMarked;
