package org.quorate.ha;

import org.quorate.model.Message;

/** How far a node takes part in the cluster. */
public enum NodePresence {
  ONLINE,

  /** It cannot be given work, but is still a member of Corosync, so nobody powers it off. */
  WITHOUT_CLUSTERFS,

  OFFLINE;

  public static NodePresence of(boolean online) {
    return online ? ONLINE : OFFLINE;
  }

  /** A phrase whose subject is the node. */
  public Message phrase() {
    return switch (this) {
      case ONLINE -> Message.of("placement.online", "is online");
      case WITHOUT_CLUSTERFS ->
          Message.of(
              "placement.without-clusterfs", "is up, but its quorate-clusterfs does not respond");
      case OFFLINE -> Message.of("placement.offline", "is offline");
    };
  }
}
