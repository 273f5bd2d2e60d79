package org.quorate.access.tfa;

import com.webauthn4j.WebAuthnManager;
import com.webauthn4j.converter.AttestedCredentialDataConverter;
import com.webauthn4j.converter.util.ObjectConverter;
import com.webauthn4j.credential.CredentialRecordImpl;
import com.webauthn4j.data.AuthenticationData;
import com.webauthn4j.data.AuthenticationParameters;
import com.webauthn4j.data.RegistrationData;
import com.webauthn4j.data.RegistrationParameters;
import com.webauthn4j.data.attestation.authenticator.AttestedCredentialData;
import com.webauthn4j.data.attestation.statement.NoneAttestationStatement;
import com.webauthn4j.data.client.CollectedClientData;
import com.webauthn4j.data.client.challenge.DefaultChallenge;
import com.webauthn4j.server.ServerProperty;
import com.webauthn4j.util.exception.WebAuthnException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;

/**
 * WebAuthn security keys and platform authenticators (W3C, Web Authentication). A key is bound to
 * the domain under which the browser reaches the console, and works under no other.
 */
final class SecurityKeys {
  private static final int TIMEOUT_MS = 60_000;
  private static final String KIND = "public-key";

  /** ES256, EdDSA and RS256, by their COSE numbers. */
  private static final List<Integer> ALGORITHMS = List.of(-7, -8, -257);

  private static final ObjectConverter CONVERTER = new ObjectConverter();
  private static final AttestedCredentialDataConverter CREDENTIALS =
      new AttestedCredentialDataConverter(CONVERTER);

  /** Keys of all vendors are accepted, so attestation is not verified. */
  private static final WebAuthnManager CHECKS =
      WebAuthnManager.createNonStrictWebAuthnManager(CONVERTER);

  private SecurityKeys() {}

  /**
   * The options with which a browser registers a key for the user.
   *
   * @param own the user's factors, whose keys are excluded
   * @param name the domain that all nodes share; empty for the host in the URL
   */
  static Map<String, Object> creation(
      UserId user, List<Factor> own, String challenge, Optional<String> name) {
    Map<String, Object> site = new LinkedHashMap<>();
    site.put("name", "Quorate");
    name.ifPresent(domain -> site.put("id", domain));
    Map<String, Object> options = new LinkedHashMap<>();
    options.put("rp", site);
    options.put(
        "user",
        Map.of(
            "id",
            encoded(DigestUtils.sha256(user.toString())),
            "name",
            user.toString(),
            "displayName",
            user.toString()));
    options.put("challenge", challenge);
    options.put(
        "pubKeyCredParams",
        ALGORITHMS.stream().map(number -> Map.of("type", KIND, "alg", number)).toList());
    options.put("timeout", TIMEOUT_MS);
    options.put("attestation", "none");
    options.put("excludeCredentials", identities(own));
    options.put(
        "authenticatorSelection",
        Map.of("residentKey", "discouraged", "userVerification", "discouraged"));
    return Map.of("publicKey", options);
  }

  /** The options with which a browser requests an assertion from one of the user's keys. */
  static Map<String, Object> request(List<Factor> own, String challenge, Optional<String> name) {
    Map<String, Object> options = new LinkedHashMap<>();
    options.put("challenge", challenge);
    options.put("timeout", TIMEOUT_MS);
    name.ifPresent(domain -> options.put("rpId", domain));
    options.put("allowCredentials", identities(own));
    options.put("userVerification", "discouraged");
    return Map.of("publicKey", options);
  }

  private static List<Map<String, String>> identities(List<Factor> own) {
    List<Map<String, String>> keys = new ArrayList<>();
    for (Factor factor : own) {
      if (factor instanceof Factor.Key key) {
        keys.add(Map.of("type", KIND, "id", encoded(credential(key).getCredentialId())));
      }
    }
    return keys;
  }

  /** Encodes bytes in base64url, as browsers do. */
  static String encoded(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static AttestedCredentialData credential(Factor.Key key) {
    return CREDENTIALS.convert(Base64.getUrlDecoder().decode(key.credential()));
  }

  /**
   * Verifies a key that a browser registered.
   *
   * @param answer a PublicKeyCredential as JSON
   * @throws InvalidInput when it is invalid, or belongs to another challenge or origin
   */
  static Factor.Key made(
      String id,
      String description,
      long now,
      String answer,
      String challenge,
      Optional<String> name) {
    try {
      RegistrationData data = CHECKS.parseRegistrationResponseJSON(answer);
      String domain = name.orElseGet(() -> host(data.getCollectedClientData()));
      ServerProperty here = here(domain, challenge);
      RegistrationData checked =
          CHECKS.verify(data, new RegistrationParameters(here, null, false, true));
      var object = checked.getAttestationObject();
      AttestedCredentialData credential =
          object == null ? null : object.getAuthenticatorData().getAttestedCredentialData();
      if (credential == null) {
        throw new InvalidInput(
            Message.of(
                "access.webauthn-no-credential", "the WebAuthn response contains no credential"));
      }
      return new Factor.Key(
          id, description, now, true, domain, encoded(CREDENTIALS.convert(credential)));
    } catch (WebAuthnException | InvalidInput refused) {
      throw new InvalidInput(
          Message.of(
              "access.webauthn-failed",
              "cannot register the security key: {cause}",
              ErrorText.message(refused)));
    } catch (RuntimeException garbled) {
      throw new InvalidInput(Message.of("access.webauthn-invalid", "invalid WebAuthn response"));
    }
  }

  /** The host name under which the browser reached this page. */
  private static String host(@Nullable CollectedClientData client) {
    return client == null ? "" : String.valueOf(client.getOrigin().getHost());
  }

  /** The accepted origins: HTTPS on any port of the domain or of a subdomain. */
  private static ServerProperty here(String domain, String challenge) {
    return ServerProperty.builder()
        .originPredicate(origin -> {
          String host = String.valueOf(origin.getHost());
          return "https".equals(origin.getScheme())
              && (host.equals(domain) || host.endsWith("." + domain));
        })
        .rpId(domain)
        .challenge(new DefaultChallenge(challenge))
        .build();
  }

  /**
   * Verifies an assertion and returns the key's signature counter, 0 for a key without one.
   *
   * @param answer a PublicKeyCredential as JSON
   * @param used the previous counter
   * @return empty when the assertion is not from this key, or not for this challenge
   */
  static OptionalLong uses(Factor.Key key, String answer, String challenge, long used) {
    try {
      AttestedCredentialData credential = credential(key);
      AuthenticationData data = CHECKS.parseAuthenticationResponseJSON(answer);
      ServerProperty here = here(key.domain(), challenge);
      var record =
          new CredentialRecordImpl(
              new NoneAttestationStatement(),
              null,
              null,
              null,
              used,
              credential,
              null,
              null,
              null,
              null);
      AuthenticationData checked =
          CHECKS.verify(
              data,
              new AuthenticationParameters(
                  here, record, List.of(credential.getCredentialId()), false, true));
      var said = checked.getAuthenticatorData();
      return said == null ? OptionalLong.empty() : OptionalLong.of(said.getSignCount());
    } catch (RuntimeException wrong) {
      // Input that is not a credential can cause any of these exceptions.
      return OptionalLong.empty();
    }
  }

  /** The challenge in the result of {@link #request}; empty when there is none. */
  static String challengeIn(@Nullable Object request) {
    return request instanceof Map<?, ?> map
            && map.get("publicKey") instanceof Map<?, ?> options
            && options.get("challenge") instanceof String challenge
        ? challenge
        : "";
  }
}
