package org.quorate.access.ldap;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.quorate.model.Message;
import org.quorate.model.Quoted;
import org.quorate.model.Refused;
import org.quorate.model.config.Flag;
import org.quorate.model.config.PropertyString;
import org.quorate.model.config.Section;

/**
 * The options of a realm sync.
 *
 * @param enableNew whether newly synced users are enabled
 * @param removed what to remove when it has vanished from the directory: {@code entry} users and
 *     groups, {@code acl} their permissions, {@code properties} such as a user's email
 */
public record SyncOptions(boolean users, boolean groups, boolean enableNew, Set<String> removed) {
  public static final String SCOPE = "scope";
  public static final String ENABLE_NEW = "enable-new";
  public static final String REMOVE_VANISHED = "remove-vanished";

  public static final Pattern REMOVED =
      Pattern.compile("none|(acl|entry|properties)(;(acl|entry|properties))*");

  /**
   * The requested options, completed from the realm's {@code sync-defaults-options}.
   *
   * @throws Refused as an invalid parameter when neither sets the scope
   */
  public static SyncOptions of(Section realm, Map<String, String> given) {
    Map<String, String> all = new LinkedHashMap<>();
    realm
        .get("sync-defaults-options")
        .ifPresent(text -> all.putAll(PropertyString.parse(text, SCOPE).asMap()));
    all.putAll(given);
    String scope = all.getOrDefault(SCOPE, "");
    if (!Set.of("users", "groups", "both").contains(scope)) {
      throw Refused.parameter(
          SCOPE,
          Message.of(
              "access.sync-scope-required",
              "specify the sync scope (users, groups or both): the realm has no default"));
    }
    String removed = all.getOrDefault(REMOVE_VANISHED, older(all));
    if (!REMOVED.matcher(removed).matches()) {
      throw Refused.parameter(
          REMOVE_VANISHED,
          Message.of(
              "access.sync-remove-vanished",
              "unknown value '{value}': use 'none', or any of 'acl', 'entry' and 'properties' separated by ';'",
              Quoted.of(removed)));
    }
    return new SyncOptions(
        !scope.equals("groups"),
        !scope.equals("users"),
        isSet(all, ENABLE_NEW, true),
        Set.of(removed.split(";")));
  }

  /** Converts {@code full} and {@code purge}, the predecessors of {@code remove-vanished}. */
  private static String older(Map<String, String> all) {
    String full = isSet(all, "full", false) ? "entry;properties" : "";
    String purge = isSet(all, "purge", false) ? "acl" : "";
    String both = full + (full.isEmpty() || purge.isEmpty() ? "" : ";") + purge;
    return both.isEmpty() ? "none" : both;
  }

  private static boolean isSet(Map<String, String> all, String key, boolean fallback) {
    String text = all.get(key);
    return text == null ? fallback : Flag.parse(text).orElse(fallback);
  }
}
