package org.quorate.ha.guestcalls;

import org.quorate.model.ServiceId;

/** Containers, which {@code pct} looks after. */
class HostContainersTest extends HostGuestsContract {
  HostContainersTest() {
    super(ServiceId.parse("ct:9103"));
  }
}
