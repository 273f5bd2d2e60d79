package org.quorate.simulator.ha.world;

/** How a node's HA daemon works. */
public enum Profile {
  /** Rounds as events happen, proof from fence devices, a watchdog device fed every second. */
  FAST,
  /**
   * Like Proxmox VE's: rounds every 10 s, lock expiry as the only proof, and a watchdog multiplexer
   * with a 60 s timeout.
   */
  COMPATIBLE
}
