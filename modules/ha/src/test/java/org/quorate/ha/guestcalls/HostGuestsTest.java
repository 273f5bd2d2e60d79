package org.quorate.ha.guestcalls;

import org.quorate.model.ServiceId;

/** Virtual machines, which {@code qm} looks after. */
class HostGuestsTest extends HostGuestsContract {
  HostGuestsTest() {
    super(ServiceId.parse("vm:9102"));
  }
}
