package org.quorate.cluster.join;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Secrets that only their recipient knows; they are stored as hashes. */
public final class OneTimeSecret {
  /** 256 bits cannot be guessed, so a plain hash is sufficient. */
  private static final int BYTES = 32;

  private static final SecureRandom RANDOM = new SecureRandom();

  private OneTimeSecret() {}

  /** Generates a secret of 64 hexadecimal digits. */
  public static String make() {
    byte[] bytes = new byte[BYTES];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** The stored hash of a secret. */
  public static String hash(String secret) {
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
