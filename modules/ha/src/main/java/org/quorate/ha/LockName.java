package org.quorate.ha;

import java.util.Objects;
import org.quorate.model.NodeName;

/**
 * A cluster lock of the HA manager: a directory in {@code /etc/pve/priv/lock}. It may be acquired
 * when it is free, 120 s after its holder last refreshed it, or when its holder is proven off.
 *
 * @param directory name inside {@code priv/lock}
 */
public record LockName(String directory) implements Comparable<LockName> {
  public static final LockName MANAGER = new LockName("ha_manager_lock");

  public static LockName agent(NodeName node) {
    return new LockName("ha_agent_" + node + "_lock");
  }

  @Override
  public int compareTo(LockName other) {
    return directory.compareTo(other.directory);
  }

  // The generated methods use method handles, which are slow until C2 has compiled them.
  @Override
  public boolean equals(Object other) {
    return other instanceof LockName(var itsDirectory) && Objects.equals(directory, itsDirectory);
  }

  @Override
  public int hashCode() {
    return directory.hashCode();
  }
}
