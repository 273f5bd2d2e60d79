package org.quorate.firewall.nft;

/** Positions in a hook. Connection tracking is at -200, and {@code br_netfilter} at -1 and 0. */
final class Priority {
  static final int BEFORE_TRACKING = -300;

  /** After the MAC filter, and its copy. */
  static final int ZONES = -290;

  /** Still before NAT and {@code br_netfilter}. */
  static final int AFTER_TRACKING = -150;

  /** After both. */
  static final int LAST = 200;

  private Priority() {}
}
