package org.quorate.access.openid;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state that a login passes to the provider and back. It is signed with a key that all nodes
 * share, so any node can finish a login and none has to store it.
 *
 * @param text the parameter {@code state}: {@code REALM:TIME:RANDOM:SIGNATURE}
 */
public record LoginState(String realm, String text) {
  /** The time allowed for logging in at the provider. */
  private static final long LIFE_SECONDS = 600;

  private static final long GRACE_SECONDS = 300;
  private static final int RANDOM_BYTES = 16;
  private static final Base64.Encoder BASE64 = Base64.getUrlEncoder().withoutPadding();
  private static final Pattern STATE =
      Pattern.compile("(([A-Za-z0-9._-]{2,32}):([0-9A-F]{8}):[A-Za-z0-9_-]{22}):([A-Za-z0-9_-]+)");

  /**
   * Creates the state of a new login.
   *
   * @param now in seconds since 1970
   * @param mac signs a text with the cluster's key
   */
  public static LoginState begin(String realm, long now, UnaryOperator<byte[]> mac) {
    byte[] random = new byte[RANDOM_BYTES];
    new SecureRandom().nextBytes(random);
    String data = String.format("%s:%08X:%s", realm, now, BASE64.encodeToString(random));
    return new LoginState(realm, data + ":" + signed("state", data, mac));
  }

  /** Parses a returned state; empty when it is forged or expired. */
  public static Optional<LoginState> read(String text, long now, UnaryOperator<byte[]> mac) {
    Matcher m = STATE.matcher(text);
    if (!m.matches()
        || !MessageDigest.isEqual(bytes(m.group(4)), bytes(signed("state", m.group(1), mac)))) {
      return Optional.empty();
    }
    long age = now - Long.parseLong(m.group(3), 16);
    return age > -GRACE_SECONDS && age < LIFE_SECONDS
        ? Optional.of(new LoginState(m.group(2), text))
        : Optional.empty();
  }

  /** Ties the provider's token to this login. */
  public String nonce(UnaryOperator<byte[]> mac) {
    return signed("nonce", text, mac);
  }

  /** The PKCE code verifier, which is required to redeem the authorization code (RFC 7636). */
  public String verifier(UnaryOperator<byte[]> mac) {
    return signed("verifier", text, mac);
  }

  private static String signed(String purpose, String data, UnaryOperator<byte[]> mac) {
    return BASE64.encodeToString(mac.apply(bytes("openid " + purpose + " " + data)));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
