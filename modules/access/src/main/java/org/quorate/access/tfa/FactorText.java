package org.quorate.access.tfa;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.Refused;
import org.quorate.model.Secret;
import org.quorate.model.io.ErrorText;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The file of second factors: a JSON object with a list for each user. */
final class FactorText {
  private static final JsonMapper JSON =
      JsonMapper.builder().enable(SerializationFeature.INDENT_OUTPUT).build();

  private static final String ELSEWHERE = "elsewhere";

  private FactorText() {}

  /**
   * By user; empty when there is no file.
   *
   * @throws Refused when it is damaged, so that no user can log in without an enrolled factor
   */
  static Map<String, List<Factor>> read(Optional<String> file) {
    Map<String, List<Factor>> users = new TreeMap<>();
    if (file.isEmpty()) {
      return users;
    }
    String text = file.get();
    if (text.isBlank()) {
      throw damaged(
          Message.of(
              "access.factors-empty", "it is empty")); // The file is never written like this.
    }
    try {
      if (!(JSON.readValue(text, Object.class) instanceof Map<?, ?> object)) {
        throw damaged(Message.of("access.factors-not-object", "it is not a JSON object"));
      }
      object.forEach((user, factors) -> users.put(String.valueOf(user), factors(factors)));
      return users;
    } catch (InvalidInput wrong) {
      throw damaged(ErrorText.message(wrong));
    } catch (JacksonException | ClassCastException wrong) {
      // The parser's message quotes the text, which holds secrets.
      throw damaged(Message.of("access.factors-malformed", "it is not JSON of the expected form"));
    }
  }

  private static List<Factor> factors(@Nullable Object json) {
    if (!(json instanceof Collection<?> list)) {
      throw new InvalidInput(
          Message.of("access.factors-not-list", "a user's second factors are not a JSON list"));
    }
    List<Factor> all = new ArrayList<>();
    for (Object one : list) {
      if (!(one instanceof Map<?, ?> map)) {
        throw new InvalidInput(
            Message.of("access.factor-not-object", "a second factor is not a JSON object"));
      }
      all.add(factor(map));
    }
    return all;
  }

  private static Refused damaged(Message why) {
    return new Refused(
        Message.of(
            "access.factors-corrupt", "{path} is corrupt: {cause}", SecondFactors.PATH, why));
  }

  private static Object present(Map<?, ?> one, String key) {
    Object value = one.get(key);
    if (value == null) {
      throw new InvalidInput(
          Message.of("access.factor-field-missing", "a second factor has no field '{key}'", key));
    }
    return value;
  }

  private static Factor factor(Map<?, ?> one) {
    if (Boolean.TRUE.equals(one.get(ELSEWHERE))) {
      return new Factor.Elsewhere(
          String.valueOf(present(one, "id")), String.valueOf(present(one, "type")));
    }
    long created = one.get("created") instanceof Number number ? number.longValue() : 0;
    if (Factor.Recovery.ID.equals(one.get("type"))) {
      Set<String> hashes = new LinkedHashSet<>();
      ((Collection<?>) present(one, "codes")).forEach(code -> hashes.add(String.valueOf(code)));
      return new Factor.Recovery(created, hashes);
    }
    String id = String.valueOf(one.get("id"));
    String description = String.valueOf(one.get("description"));
    boolean enabled = !Boolean.FALSE.equals(one.get("enable"));
    if ("webauthn".equals(one.get("type"))) {
      return new Factor.Key(
          id,
          description,
          created,
          enabled,
          String.valueOf(present(one, "domain")),
          String.valueOf(present(one, "credential")));
    }
    return new Factor.App(
        id,
        description,
        created,
        enabled,
        new Totp(
            Secret.of(String.valueOf(one.get("secret"))),
            String.valueOf(one.get("algorithm")),
            ((Number) present(one, "digits")).intValue(),
            ((Number) present(one, "period")).intValue()));
  }

  static String write(Map<String, List<Factor>> users) {
    Map<String, Object> object = new TreeMap<>();
    users.forEach(
        (user, factors) -> object.put(user, factors.stream().map(FactorText::row).toList()));
    return JSON.writeValueAsString(object) + "\n";
  }

  private static Map<String, Object> row(Factor factor) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("type", factor.type());
    row.put("created", factor.created());
    switch (factor) {
      case Factor.Recovery codes -> row.put("codes", codes.hashes());
      case Factor.Elsewhere other -> {
        row.put("id", other.id());
        row.put(ELSEWHERE, true);
      }
      case Factor.Key key -> {
        row.put("id", key.id());
        row.put("description", key.description());
        row.put("enable", key.enabled());
        row.put("domain", key.domain());
        row.put("credential", key.credential());
      }
      case Factor.App app -> {
        row.put("id", app.id());
        row.put("description", app.description());
        row.put("enable", app.enabled());
        row.put("secret", app.totp().secret().reveal());
        row.put("algorithm", app.totp().algorithm());
        row.put("digits", app.totp().digits());
        row.put("period", app.totp().period());
      }
    }
    return row;
  }
}
