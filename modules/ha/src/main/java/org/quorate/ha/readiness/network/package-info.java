/** Probes guests: by guest agent through quorate-api, by TCP, or by HTTP. */
@org.jspecify.annotations.NullMarked
package org.quorate.ha.readiness.network;
