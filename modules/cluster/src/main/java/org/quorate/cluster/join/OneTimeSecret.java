package org.quorate.cluster.join;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Secrets that are known to whom they were given, and kept as hashes. */
public final class OneTimeSecret {
  /** Nobody guesses 256 bits, so that a plain hash keeps them. */
  private static final int BYTES = 32;

  private static final SecureRandom RANDOM = new SecureRandom();

  private OneTimeSecret() {}

  /** A new one, 64 hexadecimal digits. */
  public static String make() {
    byte[] bytes = new byte[BYTES];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  /** What is kept of it. */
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
