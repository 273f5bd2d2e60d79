package org.quorate.ha;

/** How far a node takes part in the cluster. */
public enum NodePresence {
  ONLINE("is online"),

  /** It cannot be given work, but is still a member of Corosync, so nobody powers it off. */
  WITHOUT_CLUSTERFS("is up, but its quorate-clusterfs does not respond"),

  OFFLINE("is offline");

  private final String phrase;

  NodePresence(String phrase) {
    this.phrase = phrase;
  }

  public static NodePresence of(boolean online) {
    return online ? ONLINE : OFFLINE;
  }

  /** A phrase whose subject is the node. */
  public String phrase() {
    return phrase;
  }
}
