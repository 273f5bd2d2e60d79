package org.quorate.ha.impairment;

import java.util.Locale;

/** The ways in which a cluster member can be unfit for guests, the most severe first. */
public enum ImpairmentKind {
  /** A storage is unreachable. */
  STORAGE,
  /** A bridge has lost its uplink. */
  UPLINK,
  /** A disk, the memory or a sensor of the BMC reports a fault. */
  HARDWARE,
  /** The node keeps failing. The master finds that; the nodes report all other kinds. */
  QUARANTINE,
  /** Processes wait for CPU, memory or I/O. */
  PRESSURE;

  /** Whether it concerns every guest, and not only those that use a storage or bridge. */
  public boolean concernsAllGuests() {
    return this != STORAGE && this != UPLINK;
  }

  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
