package org.quorate.access.tfa;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.apache.commons.codec.digest.DigestUtils;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.UserId;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The second factors that users enrolled in Proxmox VE, from {@code priv/tfa.cfg}, which is never
 * written here. Factors are recognized by their values, not their position: a user name, below it
 * the otpauth URIs of authenticator apps, and the API's names of all other types.
 */
final class ProxmoxFactors {
  static final String PATH = "priv/tfa.cfg";

  /** Types that only Proxmox VE can verify. */
  private static final Set<String> KINDS = Set.of("recovery", "u2f", "webauthn", "yubico");

  private static final String APP = "otpauth://";

  /** Serializes an entry canonically, regardless of the order of its keys. */
  private static final JsonMapper SORTED =
      JsonMapper.builder().enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS).build();

  private ProxmoxFactors() {}

  /** By user; empty when the file is damaged, so that nobody's factors are known. */
  static Optional<Map<String, List<Factor>>> read(String text) {
    return byUser(text, ProxmoxFactors::ofUser);
  }

  /** As {@link #read}, with each user's entry as JSON; an entry without factors is empty. */
  static Optional<Map<String, String>> entries(String text) {
    return byUser(text, json -> ofUser(json).isEmpty() ? "" : SORTED.writeValueAsString(json));
  }

  private static <T> Optional<Map<String, T>> byUser(
      String text, Function<@Nullable Object, T> reader) {
    Map<String, T> users = new TreeMap<>();
    try {
      if (text.isBlank()) {
        return Optional.of(users);
      }
      if (!(JsonMapper.shared().readValue(text, Object.class) instanceof Map<?, ?> top)
          || (top.containsKey("users") && !(top.get("users") instanceof Map))) {
        return Optional.empty();
      }
      findUsers(top, reader, users);
      return Optional.of(users);

    } catch (JacksonException damaged) {
      return Optional.empty();
    }
  }

  private static <T> void findUsers(
      Map<?, ?> map, Function<@Nullable Object, T> reader, Map<String, T> users) {
    map.forEach((key, value) -> {
      if (isUser(String.valueOf(key))) {
        users.put(String.valueOf(key), reader.apply(value));
      } else if (value instanceof Map<?, ?> inner) {
        findUsers(inner, reader, users);
      }
    });
  }

  /** An entry that is not understood counts as a factor that cannot be checked, not as none. */
  private static List<Factor> ofUser(@Nullable Object json) {
    List<Factor> factors = new ArrayList<>();
    findFactors(json, Map.of(), factors);
    boolean hasEntries =
        json instanceof Map<?, ?> map
            ? map.values().stream()
                .anyMatch(v -> !isNothing(v) && !(v instanceof Number || v instanceof Boolean))
            : !isNothing(json);
    if (factors.isEmpty() && hasEntries) {
      factors.add(new Factor.Elsewhere("unknown", "unknown"));
    }
    return factors;
  }

  private static boolean isUser(String key) {
    try {
      return key.indexOf('@') > 0 && !UserId.parse(key).isToken();
    } catch (InvalidInput other) {
      return false;
    }
  }

  /**
   * @param about the enclosing object, which may hold its description
   */
  private static void findFactors(@Nullable Object json, Map<?, ?> about, List<Factor> factors) {
    switch (json) {
      case String address when address.startsWith(APP) -> factors.add(app(address, about));
      case Collection<?> list -> list.forEach(one -> findFactors(one, about, factors));
      case Map<?, ?> map ->
          map.forEach((key, value) -> {
            String kind = "type".equals(key) ? String.valueOf(value) : String.valueOf(key);
            if (KINDS.contains(kind) && !isNothing(value)) {
              factors.add(new Factor.Elsewhere(kind, kind));
            } else {
              findFactors(value, map, factors);
            }
          });
      case null, default -> {}
    }
  }

  private static boolean isNothing(@Nullable Object value) {
    return value == null
        || value instanceof Collection<?> list && list.isEmpty()
        || value instanceof Map<?, ?> map && map.isEmpty()
        || value.equals("")
        || value.equals(false);
  }

  private static Factor app(String address, Map<?, ?> about) {
    String id =
        said(about, "id") instanceof String text && !text.isEmpty()
            ? text
            : DigestUtils.sha256Hex(address).substring(0, 16);
    try {
      return new Factor.App(
          id,
          said(about, "description") instanceof String text ? text : "",
          said(about, "created") instanceof Number seconds ? seconds.longValue() : 0,
          !Boolean.FALSE.equals(said(about, "enable")),
          Totp.parse(address));
    } catch (InvalidInput unusual) {
      return new Factor.Elsewhere(id, "totp");
    }
  }

  /** Looks the key up in the object itself, then in its directly nested objects. */
  private static @Nullable Object said(Map<?, ?> about, String key) {
    Object here = about.get(key);
    return here != null
        ? here
        : about.values().stream()
            .filter(Map.class::isInstance)
            .map(inner -> ((Map<?, ?>) inner).get(key))
            .filter(java.util.Objects::nonNull)
            .findFirst()
            .orElse(null);
  }
}
