package org.quorate.lab.nemesis.cluster;

import java.util.Locale;

/** The role of the node that gets a fault. */
public enum Target {
  /** The node that presumably orders the changes of /etc/pve. */
  LEADER,
  /** The HA master. */
  MASTER,
  /** A node with neither role, or any node if there is none. */
  OTHER;

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
