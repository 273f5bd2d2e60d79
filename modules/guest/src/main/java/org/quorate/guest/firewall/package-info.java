/** What guests need of the node's firewall, and which of their network devices it filters. */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.firewall;
