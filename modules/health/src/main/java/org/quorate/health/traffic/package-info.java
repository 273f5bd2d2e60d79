/** Collects the traffic that the firewall must let pass from the other modules' configuration. */
@org.jspecify.annotations.NullMarked
package org.quorate.health.traffic;
