/** The network connections that fencing and probes need. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.traffic;
