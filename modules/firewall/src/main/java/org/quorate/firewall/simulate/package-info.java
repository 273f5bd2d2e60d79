/** Evaluates the rules for one packet, independently of the compiler. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.simulate;
