package org.quorate.ha.guestcalls;

import org.quorate.model.ServiceId;

/** Tests virtual machines, which {@code qm} manages. */
class HostGuestsTest extends HostGuestsContract {
  HostGuestsTest() {
    super(ServiceId.parse("vm:9102"));
  }
}
