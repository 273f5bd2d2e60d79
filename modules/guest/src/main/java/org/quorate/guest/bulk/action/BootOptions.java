package org.quorate.guest.bulk.action;

import java.io.IOException;
import java.util.Optional;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.Startup;
import org.quorate.model.InvalidInput;
import org.quorate.model.VmId;
import org.quorate.model.config.Flag;

/**
 * The options that decide whether and in which order a guest starts.
 *
 * @param startup the unparsed value of the option
 */
record BootOptions(boolean onboot, boolean template, Optional<String> startup) {
  static BootOptions read(BulkGuest guest) throws IOException {
    GuestDriver driver = guest.driver();
    VmId vmid = guest.vmid();
    return new BootOptions(
        Flag.isOn(driver.option(vmid, "onboot").orElse("")),
        Flag.guards(driver.option(vmid, "template")),
        driver.option(vmid, "startup"));
  }

  /**
   * The parsed {@code startup} option.
   *
   * @throws InvalidInput if it is malformed
   */
  Startup order() {
    return startup.map(Startup::parse).orElse(Startup.UNSAID);
  }
}
