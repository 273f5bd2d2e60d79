package org.quorate.guest.config;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;

/**
 * The public keys that cloud-init installs for the guest's user: OpenSSH lines, stored
 * percent-encoded in a single-line option.
 */
public final class SshKeys {
  private static final String UNRESERVED = "-._~";

  /** Type and key; the form of SSH2 begins with dashes. */
  private static final Pattern KEY = Pattern.compile("[^-\\s]\\S*\\s+\\S.*");

  private SshKeys() {}

  /**
   * Converts keys to their stored form.
   *
   * @param value the keys, encoded or plain; a plain key always contains a space, so the forms are
   *     distinct
   * @throws InvalidInput if it contains no key, or a private key; the message omits the text
   */
  static String normal(String value) {
    boolean plain = value.chars().anyMatch(Character::isWhitespace);
    String text = plain ? value : decoded(value);
    if (text.contains("PRIVATE KEY-----")) {
      throw new InvalidInput("sshkeys contains a private key: specify the public key, FILE.pub");
    }
    List<String> keys = lines(encoded(text));
    if (keys.isEmpty() || !keys.stream().allMatch(key -> KEY.matcher(key).matches())) {
      throw new InvalidInput(
          "sshkeys is not a list of OpenSSH public keys: each line must look like 'ssh-ed25519"
              + " AAAA… name'");
    }
    return encoded(text);
  }

  /** The individual keys of a stored value. */
  public static List<String> lines(String value) {
    return decoded(value).lines().map(String::strip).filter(line -> !line.matches("#.*|")).toList();
  }

  private static String decoded(String value) {
    try {
      // URLDecoder reads '+' as a space, which is right for forms only.
      return URLDecoder.decode(value.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException malformed) {
      throw new InvalidInput("sshkeys is not percent-encoded correctly");
    }
  }

  /** RFC 3986: all but letters, digits and four marks are encoded. */
  private static String encoded(String text) {
    StringBuilder out = new StringBuilder();
    for (byte b : text.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (b & 0xff);
      boolean itself =
          (c >= '0' && c <= '9')
              || (c >= 'A' && c <= 'Z')
              || (c >= 'a' && c <= 'z')
              || UNRESERVED.indexOf(c) >= 0;
      out.append(itself ? String.valueOf(c) : String.format("%%%02X", (int) c));
    }
    return out.toString();
  }
}
