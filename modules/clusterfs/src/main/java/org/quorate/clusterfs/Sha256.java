package org.quorate.clusterfs;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Begins the computation of a {@link Digest}. */
public final class Sha256 {
  /** Only copied: looking up the algorithm costs more than hashing a short input. */
  private static final MessageDigest EMPTY = lookUp();

  private Sha256() {}

  public static MessageDigest begin() {
    try {
      return (MessageDigest) EMPTY.clone();
    } catch (CloneNotSupportedException otherProvider) {
      return lookUp();
    }
  }

  private static MessageDigest lookUp() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException("every JDK has SHA-256", impossible);
    }
  }
}
