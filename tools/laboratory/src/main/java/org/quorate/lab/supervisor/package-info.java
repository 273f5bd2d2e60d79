/** The lab's supervisor process: BMCs, watchdogs, port forwarding and heartbeats. */
@NullMarked
package org.quorate.lab.supervisor;

import org.jspecify.annotations.NullMarked;
