/** What guests need of the node's firewall, and the files of their rules. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.firewall;
