package org.quorate.cluster.acme.client;

import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Secret;

/**
 * The request for a new account.
 *
 * @param contacts email addresses
 * @param terms the URL of the terms of service that the administrator accepts
 */
public record Registration(
    String directory,
    List<String> contacts,
    Optional<String> terms,
    Optional<ExternalAccount> binding) {
  private static final Pattern ADDRESS = Pattern.compile("[\\w.+=~'-]{1,64}@[A-Za-z0-9.-]{1,253}");

  public Registration {
    contacts = checked(contacts);
  }

  /** Returns the addresses, or refuses the parameter {@code contact}. */
  public static List<String> checked(List<String> contacts) {
    for (String contact : contacts) {
      if (!ADDRESS.matcher(contact).matches()) {
        throw Refused.parameter(
            "contact",
            Message.of(
                "acme.invalid-contact", "'{address}' is not an email address", Quoted.of(contact)));
      }
    }
    return List.copyOf(contacts);
  }

  /** The credentials of an external account binding (RFC 8555, section 7.3.4). */
  public record ExternalAccount(String keyId, Secret key) {
    /** Takes the key in base64url or base64. */
    public static ExternalAccount of(String keyId, String encodedKey) {
      try {
        return new ExternalAccount(
            keyId,
            Secret.of(
                Base64.getUrlDecoder().decode(encodedKey.replace('+', '-').replace('/', '_'))));
      } catch (IllegalArgumentException invalid) {
        throw Refused.parameter(
            "eab-hmac-key",
            Message.of(
                "acme.invalid-eab-key", "the key is not in base64: enter it as the CA shows it"));
      }
    }
  }
}
