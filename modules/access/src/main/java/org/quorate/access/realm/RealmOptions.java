package org.quorate.access.realm;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.config.Flag;
import org.quorate.model.config.KnownOptions;
import org.quorate.model.config.Section;

/** The options of each realm type. */
public final class RealmOptions {

  static final String TFA = "tfa";

  /** Any second factor of a user satisfies the option, with the digits and period of its own. */
  private static final Pattern SUPPORTED_TFA =
      Pattern.compile("(type=)?oath(,(digits=6|step=30))*");

  private static final Set<String> ALL = Set.of("comment", "default");
  private static final Set<String> SERVERS =
      Set.of(
          "server1",
          "server2",
          "port",
          "mode",
          "secure",
          "verify",
          "base_dn",
          "user_attr",
          "bind_dn",
          "case-sensitive",
          "filter",
          "user_classes",
          "group_classes",
          "group_dn",
          "group_filter",
          "group_name_attr",
          "sync_attributes",
          "sync-defaults-options",
          "capath",
          "cert",
          "certkey",
          "sslversion");
  private static final Set<String> PROVIDER =
      Set.of(
          "issuer-url",
          "client-id",
          "client-key",
          "username-claim",
          "autocreate",
          "scopes",
          "prompt",
          "acr-values",
          "audiences",
          "query-userinfo",
          "groups-claim",
          "groups-autocreate",
          "groups-overwrite");

  /** The required options. */
  private static final Map<String, List<String>> NEEDED =
      Map.of(
          "ad", List.of("server1", "domain"),
          "ldap", List.of("server1", "base_dn"),
          "openid", List.of("issuer-url", "client-id"));

  private RealmOptions() {}

  /** The known options without secrets; an option that is not known here may be one. */
  public static Map<String, String> shown(Section realm) {
    Map<String, String> row = new LinkedHashMap<>(realm.properties());
    row.keySet().removeIf(key -> !has(realm.type(), key) || key.equals("client-key"));
    realm.get(TFA).ifPresent(tfa -> row.put(TFA, withoutApiKey(tfa)));
    return row;
  }

  /** The option {@code tfa} of type yubico has the key for the validation service. */
  private static String withoutApiKey(String tfa) {
    return Stream.of(tfa.split(",", -1))
        .filter(part -> part.matches("(type|digits|step)=\\w+"))
        .collect(Collectors.joining(","));
  }

  /** Refuses a realm that could not work, and options of other realm types. */
  public static Section checked(Section realm) {
    for (String key : NEEDED.getOrDefault(realm.type(), List.of())) {
      if (realm.get(key).isEmpty()) {
        throw Refused.parameter(
            key,
            Message.of(
                "access.realm-option-required",
                "required for realms of type {type}",
                realm.type()));
      }
    }
    if (realm.get("cert").isPresent() != realm.get("certkey").isPresent()) {
      throw Refused.parameter(
          realm.get("cert").isPresent() ? "certkey" : "cert",
          Message.of(
              "access.certificate-and-key",
              "a client certificate and its key must be set together"));
    }
    return realm;
  }

  /** The mode of a directory. It is unencrypted only if the section says so. */
  public static String mode(Section realm) {
    return realm
        .get("mode")
        .or(() -> realm.get("secure").map(secure -> Flag.isOff(secure) ? "ldap" : "ldaps"))
        .orElse("ldap+starttls")
        .toLowerCase(Locale.ROOT);
  }

  /**
   * Writes the defaults of TLS into a directory's section, for nodes that have other defaults.
   *
   * @param keys the options that get their default if they are missing
   */
  static Section withTlsDefaults(Section realm, List<String> keys) {
    Section out = realm;
    if (RealmFile.isDirectory(realm.type())) {
      if (keys.contains("mode") && realm.get("mode").or(() -> realm.get("secure")).isEmpty()) {
        out = out.with("mode", mode(realm));
      }
      if (keys.contains("verify") && realm.get("verify").isEmpty()) {
        out = out.with("verify", "1");
      }
    }
    return out;
  }

  /** Whether a realm of this type has this setting. */
  public static boolean has(String type, String key) {
    return ALL.contains(key)
        || (key.equals(TFA) && !type.equals("openid"))
        || switch (type) {
          case "ldap" -> SERVERS.contains(key);
          case "ad" -> SERVERS.contains(key) || key.equals("domain");
          case "openid" -> PROVIDER.contains(key);
          default -> false;
        };
  }

  /**
   * The value of {@code tfa} to store when a client sends one. What it was shown keeps the stored
   * value, which may have a key.
   */
  static String tfaToStore(Section realm, String sent) {
    Optional<String> stored = realm.get(TFA).filter(tfa -> withoutApiKey(tfa).equals(sent));
    if (stored.isPresent()) {
      return stored.get();
    }
    List<String> parts = List.of(sent.split(",", -1));
    if (!parts.contains("type=oath")
        || !parts.stream()
            .allMatch(part -> part.matches("type=oath|digits=[6-8]|step=[1-9][0-9]{1,3}"))) {
      throw Refused.parameter(
          TFA,
          Message.of(
              "access.realm-tfa-format",
              "use type=oath[,digits=6..8][,step=SECONDS]; Yubico OTP is not supported"));
    }
    return sent;
  }

  /** The options of a realm type, for notices. */
  static KnownOptions known(String type) {
    KnownOptions known =
        KnownOptions.of(
            Stream.of(ALL, SERVERS, PROVIDER, Set.of("domain"))
                .flatMap(Set::stream)
                .filter(key -> has(type, key))
                .toList());
    return known
        .withoutEffect(
            "sslversion",
            Message.of(
                "access.tls-version", "the highest common TLS version is used, at least 1.2"),
            "tlsv1_2")
        .checked(TFA, tfa -> tfaProblem(type, tfa));
  }

  private static Optional<Message> tfaProblem(String type, String tfa) {
    if (type.equals("openid")) {
      return Optional.of(
          Message.of(
              "access.openid-tfa",
              "prevents all logins: require the second factor at the OpenID provider"));
    }
    String plain =
        Stream.of(tfa.split(",", -1))
            .sorted(Comparator.reverseOrder())
            .collect(Collectors.joining(","));
    return SUPPORTED_TFA.matcher(plain).matches()
        ? Optional.empty()
        : Optional.of(
            Message.of(
                "access.tfa-details-ignored",
                "requires a second factor, but its type, digits and step have no effect: any TOTP, WebAuthn or recovery key of the user counts"));
  }
}
