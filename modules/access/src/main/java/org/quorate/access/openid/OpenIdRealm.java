package org.quorate.access.openid;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.config.Section;

/**
 * A realm of type {@code openid}, read from its section of domains.cfg.
 *
 * @param issuer the provider, as its tokens name it
 * @param clientKey the client secret; a public client has none
 * @param usernameClaim the claim that supplies the user name
 * @param audiences accepted token audiences besides this client
 */
public record OpenIdRealm(
    String name,
    String issuer,
    String clientId,
    Optional<Secret> clientKey,
    String usernameClaim,
    List<String> scopes,
    List<String> audiences,
    Section section) {
  public static final String TYPE = "openid";

  public static OpenIdRealm of(Section realm) {
    return new OpenIdRealm(
        realm.id(),
        needed(realm, "issuer-url"),
        needed(realm, "client-id"),
        realm.get("client-key").map(Secret::of),
        claim(realm.get("username-claim").orElse("subject")),
        words(realm.get("scopes").orElse("email profile")),
        words(realm.get("audiences").orElse("")),
        realm);
  }

  /**
   * Validates a URL of the provider.
   *
   * @throws Refused when it is invalid, or less secure than the issuer's URL
   */
  URI address(String text) {
    try {
      URI address = new URI(text);
      boolean known = "https".equals(address.getScheme()) || "http".equals(address.getScheme());
      boolean weaker = issuer.startsWith("https:") && !"https".equals(address.getScheme());
      if (known && !weaker && address.getHost() != null) {
        return address;
      }
    } catch (URISyntaxException malformed) {
      // Refused below.
    }
    throw new Refused(
        Message.of(
            "access.openid-url",
            "realm '{realm}': invalid provider URL '{url}'",
            name,
            Quoted.of(text)));
  }

  /** Without the section, which has the client key. */
  @Override
  public String toString() {
    return "OpenID realm " + name;
  }

  private static String needed(Section realm, String key) {
    return realm
        .get(key)
        .orElseThrow(() ->
            new Refused(
                Message.of(
                    "access.realm-option-missing",
                    "realm '{realm}' has no {key}",
                    realm.id(),
                    key)));
  }

  /** Maps Proxmox VE's names to the standard claims (OpenID Connect Core, 5.1). */
  private static String claim(String name) {
    return switch (name) {
      case "subject" -> "sub";
      case "username" -> "preferred_username";
      default -> name;
    };
  }

  private static List<String> words(String text) {
    return Stream.of(text.split("[,; ]+")).filter(word -> !word.isEmpty()).toList();
  }
}
