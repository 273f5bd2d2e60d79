/**
 * Evaluates a node's rules for one packet, as docs/reference/firewall-order.md describes. It shares
 * no code with the compiler to nftables, so that tests can compare the two.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.simulate;
