package org.quorate.bench.failover;

import java.util.Locale;
import org.quorate.lab.demo.HostFault;

/** How the node fails, and what can prove that it is off. */
public enum Scenario {
  /** The host crashes; its BMC proves it off. */
  CRASH(HostFault.CRASH),
  /** Host and BMC lose power; the PDUs prove it off. */
  POWER(HostFault.POWER_CUT),
  /** The same in a cluster without PDUs: the lease has to expire. */
  POWER_BMC_ONLY(HostFault.POWER_CUT);

  final HostFault fault;

  Scenario(HostFault fault) {
    this.fault = fault;
  }

  /** As on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
