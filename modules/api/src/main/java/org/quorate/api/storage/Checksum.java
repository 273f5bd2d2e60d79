package org.quorate.api.storage;

import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Parameters;
import org.quorate.api.Type;

/** What a file's content must add up to, as its publisher says. */
final class Checksum {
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

  static Parameters.Builder declare(Parameters.Builder to) {
    return to.optional("checksum", Type.matching("[0-9A-Fa-f]{32,128}"), "What the file must have")
        .optional(
            "checksum-algorithm",
            Type.oneOf("md5", "sha1", "sha224", "sha256", "sha384", "sha512"),
            "Of the checksum")
        .requires("checksum", "checksum-algorithm")
        .requires("checksum-algorithm", "checksum");
  }

  /** The one that a call gives; without one every content is right. */
  static Checksum of(Call call) {
    String algorithm = call.optional("checksum-algorithm").orElse("");
    try {
      return new Checksum(
          algorithm,
          call.optional("checksum").orElse("").toLowerCase(Locale.ROOT),
          MessageDigest.getInstance(ALGORITHMS.getOrDefault(algorithm, "SHA-256")));
    } catch (NoSuchAlgorithmException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  /** Passes on what it adds up. */
  OutputStream adding(OutputStream to) {
    return wanted.isEmpty() ? to : new DigestOutputStream(to, digest);
  }

  /** Refuses what does not add up. */
  void require() {
    if (!wanted.isEmpty()) {
      String found = HexFormat.of().formatHex(digest.digest());
      if (!found.equals(wanted)) {
        throw ApiException.failed(
            "checksum mismatch: got '"
                + found
                + "' != expect '"
                + wanted
                + "' ("
                + algorithm
                + ")");
      }
    }
  }
}
