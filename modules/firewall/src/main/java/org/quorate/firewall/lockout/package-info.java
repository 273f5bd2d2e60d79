/** Refuses changes of the firewall that would cut off the connection of their caller. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.lockout;
