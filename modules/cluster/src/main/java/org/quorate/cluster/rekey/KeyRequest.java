package org.quorate.cluster.rekey;

import org.quorate.model.Secret;

/**
 * What one node asks of another about Corosync's key. Keys are named by their SHA-256.
 *
 * @param replaces the key that the node must have for {@link Action#INSTALL}
 * @param key the new key, in Base64; empty for {@link #asking}
 */
public record KeyRequest(Action action, String replaces, Secret key) {
  /** A request that needs no key, and changes nothing. */
  static KeyRequest asking(Action action) {
    return new KeyRequest(action, "", Secret.of(""));
  }

  public enum Action {
    /** Refuse if this node could not take a new key. */
    CHECK,
    /** The same after a trial reload, which this node's Corosync must have passed. */
    RECHECK,
    /** Write the key; Corosync reads it at the next reload. */
    INSTALL,
    /** All nodes have the key, and this node's Corosync has read it. */
    CONFIRM
  }
}
