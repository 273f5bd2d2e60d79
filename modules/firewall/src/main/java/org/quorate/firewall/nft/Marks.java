package org.quorate.firewall.nft;

import java.util.List;

/**
 * The four highest bits of a packet's mark, by which the two tables inform each other. They are
 * cleared when a packet arrives, so no sender can set them, and before it is routed.
 */
final class Marks {
  private static final int ESTABLISHED = 0x80000000;

  /** Positive, so that a packet which bypasses connection tracking is dropped. */
  private static final int VALID = 0x40000000;

  private static final int BRIDGED = 0x20000000;
  private static final int FOR_HOST = 0x10000000;

  static final String IS_ESTABLISHED = masked(ESTABLISHED) + " != 0 ";
  static final String IS_INVALID = masked(VALID) + " == 0 ";
  static final String IS_BRIDGED = masked(BRIDGED) + " != 0 ";

  static final String IS_FOR_HOST = masked(FOR_HOST) + " != 0 ";

  private Marks() {}

  /** {@code br_netfilter} presents every frame as if it were addressed to the host. */
  static void identifyForHost(TableBuilder inet, TableBuilder bridge) {
    bridge.hook(
        "mark_for_host",
        "prerouting",
        Priority.ZONES,
        List.of(clear(FOR_HOST), "meta pkttype host " + set(FOR_HOST)));
    inet.hook("unmark_for_host", "prerouting", Priority.LAST, List.of(clear(FOR_HOST)));
  }

  /** For {@link BridgeTracking#MARKED}. */
  static void carryState(TableBuilder inet, TableBuilder bridge) {
    String clear = clear(ESTABLISHED | VALID);
    String mark =
        "jump "
            + inet.add(
                ObjectName.Kind.CHAIN,
                "mark_state",
                "",
                List.of(
                    clear,
                    "ct state established,related " + set(ESTABLISHED | VALID),
                    "ct state new,untracked " + set(VALID)));
    inet.hook(
        "mark_received", "prerouting", Priority.LAST, List.of("meta iifkind \"bridge\" " + mark));
    // Bridged packets come here only after the guests' rules. A bridge may be below any interface.
    inet.hook("mark_sent", "postrouting", Priority.LAST, List.of("oifname != \"lo\" " + mark));
    bridge.hook("unmark_received", "prerouting", Priority.BEFORE_TRACKING, List.of(clear));
    bridge.hook("unmark_local", "input", Priority.BEFORE_TRACKING, List.of(clear));
  }

  /** With {@code br_netfilter}, bridged packets pass the forward hook of routed ones. */
  static void identifyBridged(TableBuilder inet, TableBuilder bridge) {
    inet.hook("unmark_routed", "prerouting", Priority.LAST, List.of(clear(BRIDGED)));
    bridge.hook("mark_bridged", "forward", Priority.AFTER_TRACKING, List.of(set(BRIDGED)));
    bridge.hook("unmark_bridged", "forward", Priority.LAST, List.of(clear(BRIDGED)));
  }

  private static String masked(int bits) {
    return "meta mark & 0x" + Integer.toHexString(bits);
  }

  private static String set(int bits) {
    return "meta mark set meta mark | 0x" + Integer.toHexString(bits);
  }

  private static String clear(int bits) {
    return "meta mark set " + masked(~bits);
  }
}
