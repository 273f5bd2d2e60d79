/** System calls that Java has no API for: ioctl(2), pidfd_open(2), and the boot-time clock. */
@NullMarked
package org.quorate.fencing.kernel;

import org.jspecify.annotations.NullMarked;
