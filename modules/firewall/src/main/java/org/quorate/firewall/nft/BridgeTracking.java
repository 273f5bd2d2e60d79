package org.quorate.firewall.nft;

/** How the rules of a bridge learn the state of a packet's connection. */
public enum BridgeTracking {
  /** From the kernel module {@code nf_conntrack_bridge}. */
  NATIVE,
  /** From the packet's mark, which the {@code inet} table sets through {@code br_netfilter}. */
  MARKED
}
