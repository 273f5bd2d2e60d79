/** The rules in effect on a node, and the last valid version of each firewall file. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.node;
