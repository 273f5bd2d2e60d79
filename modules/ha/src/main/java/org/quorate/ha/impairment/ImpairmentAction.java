package org.quorate.ha.impairment;

import java.util.Locale;

/** What HA does about an impairment; each action includes those before it. */
public enum ImpairmentAction {
  REPORT,
  /** No failback and no new guests, while another node will do. */
  AVOID,
  /** VMs leave by live migration, and containers by restart migration. */
  MIGRATE,
  /** Guests that cannot migrate are restarted on another node. */
  RELOCATE;

  public boolean includes(ImpairmentAction other) {
    return compareTo(other) >= 0;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
