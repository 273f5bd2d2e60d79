/**
 * Connects guests' network devices to the host's bridges. Start, hotplug, incoming migration and
 * reconnection all attach an interface through {@link org.quorate.guest.network.Taps}; no other
 * code changes a guest's interfaces.
 */
@org.jspecify.annotations.NullMarked
package org.quorate.guest.network;
