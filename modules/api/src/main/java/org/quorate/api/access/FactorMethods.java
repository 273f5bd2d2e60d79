package org.quorate.api.access;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.quorate.access.login.PasswordConfirmation;
import org.quorate.access.store.AccessStore;
import org.quorate.access.tfa.Factor;
import org.quorate.access.tfa.SecondFactors;
import org.quorate.access.tfa.Totp;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.InvalidInput;
import org.quorate.model.Quoted;
import org.quorate.model.UserId;
import tools.jackson.databind.json.JsonMapper;

/** {@code /access/tfa}: second factors. */
public final class FactorMethods implements MethodSet {
  private static final String ALL = "/access/tfa";
  private static final String USER = ALL + "/{userid}";
  private static final String ONE = USER + "/{id}";

  /** More of them are no safer, and each costs a look at a login. */
  private static final int FACTORS_MAX = 10;

  private static final Type TEXT = Type.text(256);
  private static final Type PASSWORD = Type.text(4096);

  private final AccessStore users;
  private final SecondFactors factors;
  private final PasswordConfirmation confirmation;
  private final UserRights rights;

  public FactorMethods(
      AccessStore users, SecondFactors factors, PasswordConfirmation confirmation) {
    this.users = users;
    this.factors = factors;
    this.confirmation = confirmation;
    this.rights = new UserRights(users);
  }

  @Override
  public List<Method> methods() {
    Parameters password =
        Parameters.builder()
            .optional("password", PASSWORD, "The caller's own; root@pam needs none")
            .build();
    return List.of(
        get(ALL, "The users' second factors.", rights.visibleFactors(), this::list),
        get(USER, "A user's second factors.", rights.read(), call -> rows(seen(call))),
        get(ONE, "A second factor.", rights.read(), this::read),
        change(
            Verb.POST,
            USER,
            "Add a second factor; codes on paper are shown this once.",
            Parameters.builder()
                .required(
                    "type",
                    Type.oneOf("totp", "recovery", "webauthn", "u2f", "yubico"),
                    "totp for an authenticator app, webauthn for a key, recovery for codes on paper")
                .optional("totp", Type.text(1024), "What the app was shown: otpauth://totp/…")
                .optional(
                    "value",
                    Type.text(16_384),
                    "The code that the app shows now, or what the browser made of the challenge")
                .optional("description", TEXT, "Which device it is")
                .optional(
                    "challenge",
                    Type.text(4096),
                    "Of a key: the first answer's, which has to come back")
                .optional("password", PASSWORD, "The caller's own; root@pam needs none")
                .build(),
            this::add),
        change(
            Verb.PUT,
            ONE,
            "Change a second factor.",
            Parameters.builder()
                .optional("description", TEXT, "Which device it is")
                .optional("enable", Type.BOOLEAN, "Whether it counts")
                .optional("password", PASSWORD, "The caller's own; root@pam needs none")
                .build(),
            this::change),
        change(Verb.DELETE, ONE, "Delete a second factor.", password, this::delete),
        new Method(
            Verb.GET,
            "/access/users/{userid}/tfa",
            "The kinds of second factors that a user has.",
            Parameters.builder().optional("multiple", Type.BOOLEAN, "Always taken as 1").build(),
            rights.read(),
            call ->
                Map.of(
                    "types",
                    Factor.usable(seen(call)).stream().map(Factor::type).distinct().toList())),
        new Method(
            Verb.PUT,
            "/access/users/{userid}/unlock-tfa",
            "Let a user try again who gave too many wrong codes to this node.",
            Parameters.none(),
            rights.administer(),
            call -> {
              UserId user = AccessParameters.user(call.path("userid"));
              return factors.unlock(user) ? 1 : 0;
            }));
  }

  private static Method get(
      String path, String description, Permission permission, Handler handler) {
    return new Method(Verb.GET, path, description, Parameters.none(), permission, handler);
  }

  private Method change(
      Verb verb, String path, String description, Parameters parameters, Handler handler) {
    return new Method(verb, path, description, parameters, rights.factors(), handler);
  }

  /** The factors of the path's user. */
  private List<Factor> seen(Call call) {
    UserId user = AccessParameters.user(call.path("userid"));

    var unused = AccessParameters.known(users.file(), user);
    return factors.of(user);
  }

  private Object list(Call call) {
    List<Map<String, Object>> rows = new ArrayList<>();
    factors
        .all()
        .forEach(
            (name, own) -> {
              UserId user = UserId.parse(name);
              Map<String, Object> row = new LinkedHashMap<>();
              row.put("userid", name);
              row.put("entries", rows(own));
              long until = factors.lockedUntil(user);
              if (until > 0) {
                row.put("tfa-locked-until", until);
              }
              rows.add(row);
            });
    return rows;
  }

  private static List<Map<String, Object>> rows(List<Factor> factors) {
    return factors.stream().map(FactorMethods::row).toList();
  }

  private static Map<String, Object> row(Factor factor) {
    Map<String, Object> row = new LinkedHashMap<>();
    row.put("id", factor.id());
    row.put("type", factor.type());
    row.put("description", factor.description());
    row.put("created", factor.created());
    row.put("enable", factor.enabled() ? 1 : 0);
    return row;
  }

  private Object read(Call call) {
    return row(find(seen(call), call.path("id")));
  }

  private static Factor find(List<Factor> factors, String id) {
    return factors.stream()
        .filter(one -> one.id().equals(id))
        .findFirst()
        .orElseThrow(
            () -> ApiException.failed("there is no second factor '" + Quoted.of(id) + "'"));
  }

  /** The path's user, after the caller has confirmed the password. */
  private UserId changed(Call call) throws InterruptedException {
    UserId user = AccessParameters.user(call.path("userid"));
    var unused = AccessParameters.known(users.file(), user);
    AccessParameters.confirmPassword(confirmation, call, "password");
    return user;
  }

  private Object add(Call call) throws InterruptedException {
    UserId user = changed(call);
    if (call.string("type").equals("recovery")) {
      List<String> codes = factors.newCodes(user);
      return Map.of("id", "recovery", "recovery", codes);
    }
    if (call.string("type").equals("webauthn")) {
      return addKey(call, user);
    }
    if (!call.string("type").equals("totp")) {
      throw ApiException.parameter("type", "this kind is not supported: use totp or webauthn");
    }
    if (call.optional("totp").isEmpty()) {
      throw ApiException.parameter("totp", "what the app was shown is missing: otpauth://totp/…");
    }
    Totp totp;
    try {
      totp = Totp.parse(call.string("totp"));
    } catch (InvalidInput refused) {
      throw ApiException.parameter("totp", String.valueOf(refused.getMessage()));
    }
    if (totp.step(call.optional("value").orElse(""), factors.now(), Long.MIN_VALUE / 2).isEmpty()) {
      throw ApiException.parameter(
          "value", "this is not the code that the app shows now: are both clocks right?");
    }
    String id = UUID.randomUUID().toString();
    String description = call.optional("description").orElse("");
    return added(user, new Factor.App(id, description, factors.now(), true, totp));
  }

  /** The first call gets a challenge for the browser, the second one brings what it made of it. */
  private Object addKey(Call call, UserId user) {
    if (call.optional("value").isEmpty()) {
      return Map.of("challenge", JsonMapper.shared().writeValueAsString(factors.keyOptions(user)));
    }
    String id = UUID.randomUUID().toString();
    String description = call.optional("description").orElse("");
    try {
      return added(user, factors.newKey(user, id, description, call.string("value")));
    } catch (InvalidInput refused) {
      throw ApiException.parameter("value", String.valueOf(refused.getMessage()));
    }
  }

  private Object added(UserId user, Factor fresh) {
    factors.edit(
        user,
        own -> {
          if (own.size() >= FACTORS_MAX) {
            throw ApiException.failed(user + " has " + FACTORS_MAX + " second factors: delete one");
          }
          own.add(fresh);
          return own;
        });
    return Map.of("id", fresh.id());
  }

  private @Nullable Object change(Call call) throws InterruptedException {
    UserId user = changed(call);
    factors.edit(
        user,
        own -> {
          Factor old = find(own, call.path("id"));
          own.set(
              own.indexOf(old),
              old.changed(
                      call.optional("description").orElse(old.description()),
                      call.flag("enable", old.enabled()))
                  .orElseThrow(
                      () ->
                          ApiException.failed(
                              "only apps and keys can be changed: add a new factor")));
          return own;
        });
    return null;
  }

  private @Nullable Object delete(Call call) throws InterruptedException {
    UserId user = changed(call);
    factors.edit(
        user,
        own -> {
          own.remove(find(own, call.path("id")));
          return own;
        });
    return null;
  }
}
