package org.quorate.remote.ownership.machine;

/**
 * Whether the other cluster agrees with a claim. A boot of the cluster discards it.
 *
 * @param challenge a random word that the other cluster must repeat, which proves that its
 *     statement is newer; empty if none is open
 * @param acknowledged the other cluster's last challenge
 * @param ownerless the other cluster has said that it does not own the guest either
 */
public record Confirmation(
    Status status, String challenge, String acknowledged, boolean ownerless) {
  public static final Confirmation CONFIRMED = new Confirmation(Status.CONFIRMED, "", "", false);

  /** How much is known. */
  public enum Status {
    CONFIRMED,
    /** The other cluster has not answered the challenge. */
    PENDING,
    /** As {@link #PENDING}, but the default or an administrator lets the guest start. */
    ASSUMED,
    /** Both clusters own the same generation. */
    CONTESTED
  }

  public static Confirmation pending(String challenge) {
    return new Confirmation(Status.PENDING, challenge, "", false);
  }

  Confirmation with(Status now, String open) {
    return new Confirmation(now, open, acknowledged, ownerless);
  }

  Confirmation acknowledging(String theirs) {
    return new Confirmation(status, challenge, theirs, ownerless);
  }

  Confirmation withOwnerless(boolean none) {
    return new Confirmation(status, challenge, acknowledged, none);
  }
}
