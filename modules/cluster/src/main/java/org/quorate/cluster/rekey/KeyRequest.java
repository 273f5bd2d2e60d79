package org.quorate.cluster.rekey;

import org.quorate.model.Secret;

/**
 * What one node asks of another about Corosync's key. Keys are named by their SHA-256.
 *
 * @param replaces the key that the node must have for {@link Action#INSTALL}
 * @param key the new key, in Base64; empty for {@link Action#CHECK}
 */
public record KeyRequest(Action action, String replaces, Secret key) {
  /** A request that changes nothing. */
  static final KeyRequest CHECK = new KeyRequest(Action.CHECK, "", Secret.of(""));

  public enum Action {
    /** Refuse if this node could not take a new key. */
    CHECK,
    /** Write the key; Corosync reads it at the next reload. */
    INSTALL,
    /** All nodes have the key, and this node's Corosync has read it. */
    CONFIRM
  }
}
