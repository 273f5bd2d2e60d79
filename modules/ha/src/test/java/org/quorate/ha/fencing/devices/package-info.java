/** Tests fencing with simulated devices. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.fencing.devices;
