/** The connection tracking state of VMs, which follows them in a live migration. */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.connections;
