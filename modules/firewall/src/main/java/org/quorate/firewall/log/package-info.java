/** Receives the packets that rules log, and keeps them as lines of a file. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.log;
