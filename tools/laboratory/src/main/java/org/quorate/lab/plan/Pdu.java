package org.quorate.lab.plan;

import java.util.Locale;

/** The lab's two PDUs. Node N has one power supply on outlet N of each. */
public enum Pdu {
  A,
  B;

  /** The SNMP community that may read and switch outlets. */
  public static final String COMMUNITY = "lab-outlets";

  private static final int HOSTS_START = 201;

  /** Its name in {@code fence.cfg}, for example {@code pdu-a}. */
  public String deviceName() {
    return "pdu-" + name().toLowerCase(Locale.ROOT);
  }

  /** Its address in the management network. */
  public String address() {
    return Network.MANAGEMENT.address(HOSTS_START + ordinal());
  }
}
