package org.quorate.access.realm;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.quorate.model.Refused;
import org.quorate.model.config.Section;

/** The options of each realm type. */
public final class RealmOptions {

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
  public static Map<String, Object> shown(Section realm) {
    Map<String, Object> row = new LinkedHashMap<>(realm.properties());
    row.keySet().removeIf(key -> !has(realm.type(), key) || key.equals("client-key"));
    realm.get("tfa").ifPresent(tfa -> row.put("tfa", withoutApiKey(tfa)));
    row.put("type", realm.type());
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
        throw Refused.parameter(key, "required for realms of type " + realm.type());
      }
    }
    if (realm.get("cert").isPresent() != realm.get("certkey").isPresent()) {
      throw Refused.parameter(
          realm.get("cert").isPresent() ? "certkey" : "cert",
          "a client certificate and its key must be set together");
    }
    return realm;
  }

  /** Whether a realm of this type has this setting. */
  public static boolean has(String type, String key) {
    return ALL.contains(key)
        || switch (type) {
          case "ldap" -> SERVERS.contains(key);
          case "ad" -> SERVERS.contains(key) || key.equals("domain");
          case "openid" -> PROVIDER.contains(key);
          default -> false;
        };
  }
}
