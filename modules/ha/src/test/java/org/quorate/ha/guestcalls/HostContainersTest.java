package org.quorate.ha.guestcalls;

import org.quorate.model.ServiceId;

/** Tests containers, which {@code pct} manages. */
class HostContainersTest extends HostGuestsContract {
  HostContainersTest() {
    super(ServiceId.parse("ct:9103"));
  }
}
