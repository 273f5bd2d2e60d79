/**
 * Answers whether one host or guest may reach another, with the simulator and the cluster's files.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.firewall.reachability;
