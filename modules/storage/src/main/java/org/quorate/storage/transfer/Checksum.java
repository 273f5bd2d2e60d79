package org.quorate.storage.transfer;

import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import org.quorate.model.Message;
import org.quorate.model.Refused;

/** The expected checksum of a file, as given by its publisher. */
public final class Checksum {
  private static final Map<String, String> ALGORITHMS =
      Map.of(
          "md5", "MD5",
          "sha1", "SHA-1",
          "sha224", "SHA-224",
          "sha256", "SHA-256",
          "sha384", "SHA-384",
          "sha512", "SHA-512");

  private final String algorithm;
  private final String wanted;
  private final MessageDigest digest;

  private Checksum(String algorithm, String wanted, MessageDigest digest) {
    this.algorithm = algorithm;
    this.wanted = wanted;
    this.digest = digest;
  }

  /**
   * Without a checksum, any content is accepted.
   *
   * @param algorithm such as {@code sha256}
   * @param expected in hexadecimal, or empty
   */
  public static Checksum of(String algorithm, String expected) {
    try {
      return new Checksum(
          algorithm,
          expected.toLowerCase(Locale.ROOT),
          MessageDigest.getInstance(ALGORITHMS.getOrDefault(algorithm, "SHA-256")));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Wraps a stream and hashes the data written to it. */
  OutputStream adding(OutputStream to) {
    return wanted.isEmpty() ? to : new DigestOutputStream(to, digest);
  }

  /** Throws if the checksum does not match. */
  void require() {
    if (!wanted.isEmpty()) {
      String found = HexFormat.of().formatHex(digest.digest());
      if (!found.equals(wanted)) {
        throw new Refused(
            Message.of(
                "download.checksum-mismatch",
                "checksum mismatch: got '{found}' != expect '{wanted}' ({algorithm})",
                found,
                wanted,
                algorithm));
      }
    }
  }
}
