package org.quorate.remote.ownership.machine;

/**
 * How often a guest has run in both clusters, and how many of these cases an administrator has
 * dealt with. Both numbers only grow, so old statements change nothing.
 */
public record Conflicts(long reported, long resolved) {
  public static final Conflicts NONE = new Conflicts(0, 0);

  public boolean isOpen() {
    return reported > resolved;
  }

  Conflicts opened() {
    return isOpen() ? this : new Conflicts(resolved + 1, resolved);
  }

  Conflicts closed() {
    return isOpen() ? new Conflicts(reported, reported) : this;
  }

  Conflicts merged(Conflicts other) {
    return new Conflicts(Math.max(reported, other.reported), Math.max(resolved, other.resolved));
  }
}
