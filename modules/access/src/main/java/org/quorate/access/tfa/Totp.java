package org.quorate.access.tfa;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalLong;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.apache.commons.codec.binary.Base32;
import org.quorate.model.InvalidInput;
import org.quorate.model.Secret;

/**
 * One-time codes that change with time (RFC 6238), as authenticator apps make them.
 *
 * @param secret in base 32
 * @param algorithm SHA1, SHA256 or SHA512
 * @param digits of a code
 * @param period how long a code lasts, in seconds
 */
public record Totp(Secret secret, String algorithm, int digits, int period) {
  /** Clocks of telephones differ: the codes before and after the current one count, too. */
  private static final int WINDOW = 1;

  public Totp {
    if (!secret.reveal().matches("[A-Z2-7]{16,256}={0,6}")) {
      throw new InvalidInput("the TOTP secret must have at least 16 Base32 characters (A-Z, 2-7)");
    }
    if (!algorithm.matches("SHA(1|256|512)") || digits < 6 || digits > 8) {
      throw new InvalidInput("TOTP codes must have 6 to 8 digits and use SHA1, SHA256 or SHA512");
    }
    if (period < 15 || period > 120) {
      throw new InvalidInput("the TOTP period must be 15 to 120 seconds");
    }
  }

  /**
   * Reads what a QR code of an authenticator app says: {@code otpauth://totp/NAME?secret=…}.
   *
   * @throws InvalidInput when it is something else
   */
  public static Totp parse(String text) {
    URI uri;
    try {
      uri = new URI(text);
    } catch (URISyntaxException malformed) {
      throw new InvalidInput("not a valid otpauth:// URI");
    }
    if (!"otpauth".equals(uri.getScheme())
        || !"totp".equals(uri.getAuthority())
        || uri.getRawQuery() == null) {
      throw new InvalidInput("not an otpauth://totp/ URI with a secret");
    }
    Map<String, String> query = new HashMap<>();
    for (String pair : uri.getRawQuery().split("&")) {
      String[] parts = pair.split("=", 2);
      query.put(
          parts[0],
          parts.length > 1 ? URLDecoder.decode(parts[1], StandardCharsets.UTF_8).strip() : "");
    }
    return new Totp(
        Secret.of(query.getOrDefault("secret", "").toUpperCase(Locale.ROOT)),
        query.getOrDefault("algorithm", "SHA1").toUpperCase(Locale.ROOT),
        number(query.getOrDefault("digits", "6")),
        number(query.getOrDefault("period", "30")));
  }

  private static int number(String text) {
    return text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : 0;
  }

  /**
   * The step of time whose code it is; empty when it is wrong or was used.
   *
   * @param now seconds since 1970
   * @param last the step whose code was taken last: a code counts once (RFC 6238, 5.2)
   */
  public OptionalLong step(String code, long now, long last) {
    long current = now / period;
    for (long step = Math.max(current - WINDOW, last + 1); step <= current + WINDOW; step++) {
      if (MessageDigest.isEqual(
          code(step).getBytes(StandardCharsets.US_ASCII), code.getBytes(StandardCharsets.UTF_8))) {
        return OptionalLong.of(step);
      }
    }
    return OptionalLong.empty();
  }

  /** The code of a step: the number of periods since 1970 (RFC 4226, 5.3). */
  public String code(long step) {
    try {
      Mac mac = Mac.getInstance("Hmac" + algorithm);
      mac.init(new SecretKeySpec(new Base32().decode(secret.reveal()), "RAW"));
      byte[] hash = mac.doFinal(ByteBuffer.allocate(Long.BYTES).putLong(step).array());
      int offset = hash[hash.length - 1] & 0xf;
      int number = ByteBuffer.wrap(hash, offset, Integer.BYTES).getInt() & Integer.MAX_VALUE;
      int modulus = (int) Math.pow(10, digits);
      return String.format(Locale.ROOT, "%0" + digits + "d", number % modulus);
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
