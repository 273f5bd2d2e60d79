package org.quorate.api.access;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.access.login.PasswordConfirmation;
import org.quorate.access.store.AccessStore;
import org.quorate.access.tfa.Factor;
import org.quorate.access.tfa.FactorEditor;
import org.quorate.access.tfa.SecondFactors;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.model.Message;
import org.quorate.model.UserId;
import org.quorate.model.config.Flag;
import tools.jackson.databind.json.JsonMapper;

/** {@code /access/tfa}: two-factor authentication. */
final class FactorMethods implements MethodSet {
  private static final String ALL = "/access/tfa";
  private static final String USER = ALL + "/{userid}";
  private static final String ONE = USER + "/{id}";

  private static final Type TEXT = Type.text(256);
  private static final Type PASSWORD = Type.text(4096);

  record FactorTypes(List<String> types) {}

  /**
   * @param id absent in the first step of a WebAuthn registration
   * @param challenge JSON text for the browser, in that step
   */
  record AddedFactor(
      @Nullable String id, @Nullable List<String> recovery, @Nullable String challenge) {
    static AddedFactor of(String id) {
      return new AddedFactor(id, null, null);
    }

    @Override
    public String toString() {
      return "AddedFactor[" + id + "]";
    }
  }

  private final AccessStore users;
  private final SecondFactors factors;
  private final FactorEditor editor;
  private final PasswordConfirmation confirmation;
  private final UserRights rights;

  FactorMethods(
      AccessStore users,
      SecondFactors factors,
      FactorEditor editor,
      PasswordConfirmation confirmation) {
    this.users = users;
    this.factors = factors;
    this.editor = editor;
    this.confirmation = confirmation;
    this.rights = new UserRights(users);
  }

  @Override
  public List<Method> methods() {
    Parameters password =
        Parameters.builder()
            .optional(
                "password", PASSWORD, "The caller's current password; not required for root@pam")
            .build();
    return List.of(
        get(
            ALL,
            "List the two-factor authentication entries of all users.",
            rights.visibleFactors(),
            Answering.withList(UserFactors.class, this::list)),
        get(
            USER,
            "List a user's two-factor authentication entries.",
            rights.read(),
            Answering.withList(FactorRow.class, call -> rows(factors.of(user(call))))),
        get(
            ONE,
            "Get a two-factor authentication entry.",
            rights.read(),
            Answering.with(FactorRow.class, this::read)),
        change(
            Verb.POST,
            USER,
            "Add a two-factor authentication entry. Recovery keys are shown only once.",
            Parameters.builder()
                .required(
                    "type",
                    Type.oneOf("totp", "recovery", "webauthn", "u2f", "yubico"),
                    "Type: totp (authenticator app), webauthn (security key) or recovery (recovery keys)")
                .optional("totp", Type.text(1024), "TOTP URI: otpauth://totp/…")
                .optional(
                    "value",
                    Type.text(16_384),
                    "Current TOTP code, or the browser's response to the WebAuthn challenge")
                .optional("description", TEXT, "Description of the entry, such as the device name")
                .optional(
                    "challenge",
                    Type.text(4096),
                    "WebAuthn: the challenge returned by the first call")
                .optional(
                    "password",
                    PASSWORD,
                    "The caller's current password; not required for root@pam")
                .build(),
            Answering.with(AddedFactor.class, this::add)),
        change(
            Verb.PUT,
            ONE,
            "Update a two-factor authentication entry.",
            Parameters.builder()
                .optional("description", TEXT, "Description of the entry, such as the device name")
                .optional("enable", Type.BOOLEAN, "Enable the entry for login")
                .optional(
                    "password",
                    PASSWORD,
                    "The caller's current password; not required for root@pam")
                .build(),
            this::change),
        change(
            Verb.DELETE, ONE, "Delete a two-factor authentication entry.", password, this::delete),
        new Method(
            Verb.GET,
            "/access/users/{userid}/tfa",
            "List the two-factor authentication types that a user has set up.",
            Parameters.builder()
                .optional("multiple", Type.BOOLEAN, "Ignored; always treated as 1")
                .build(),
            rights.read(),
            Answering.with(FactorTypes.class, this::types)),
        new Method(
            Verb.PUT,
            "/access/users/{userid}/unlock-tfa",
            "Unlock a user who is locked out on this node after too many failed two-factor attempts.",
            Parameters.none(),
            rights.administer(),
            call -> {
              UserId user = AccessParameters.user(call);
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

  /** The path's user, who must exist. */
  private UserId user(Call call) {
    return users.file().requireUser(AccessParameters.user(call)).id();
  }

  private FactorTypes types(Call call) {
    return new FactorTypes(
        Factor.usable(factors.of(user(call))).stream().map(Factor::type).distinct().toList());
  }

  private List<UserFactors> list(Call call) {
    List<UserFactors> rows = new ArrayList<>();
    factors
        .all()
        .forEach((name, own) -> {
          long until = factors.lockedUntil(UserId.parse(name));
          rows.add(new UserFactors(name, rows(own), until > 0 ? until : null));
        });
    return rows;
  }

  private static List<FactorRow> rows(List<Factor> factors) {
    return factors.stream().map(FactorRow::of).toList();
  }

  private FactorRow read(Call call) {
    return FactorRow.of(editor.get(user(call), call.path("id")));
  }

  /** The path's user, after the caller has confirmed the password. */
  private UserId changed(Call call) throws InterruptedException {
    UserId user = user(call);
    AccessParameters.confirmPassword(confirmation, call, "password");
    return user;
  }

  private AddedFactor add(Call call) throws InterruptedException {
    UserId user = changed(call);
    return switch (call.string("type")) {
      case "recovery" -> new AddedFactor("recovery", factors.newCodes(user), null);
      case "webauthn" -> addKey(call, user);
      case "totp" -> addTotp(call, user);
      default ->
          throw ApiException.parameter(
              "type",
              Message.of("access.factor-type", "this type is not supported: use totp or webauthn"));
    };
  }

  private AddedFactor addTotp(Call call, UserId user) {
    if (call.optional("totp").isEmpty()) {
      throw ApiException.parameter(
          "totp",
          Message.of("access.totp-uri-required", "the TOTP URI is missing: otpauth://totp/…"));
    }
    String description = call.optional("description").orElse("");
    return AddedFactor.of(
        editor.addTotp(user, call.string("totp"), call.optional("value").orElse(""), description));
  }

  /**
   * The first call returns a challenge for the browser; the second submits the browser's response.
   */
  private AddedFactor addKey(Call call, UserId user) {
    if (call.optional("value").isEmpty()) {
      return new AddedFactor(
          null, null, JsonMapper.shared().writeValueAsString(factors.keyOptions(user)));
    }
    String description = call.optional("description").orElse("");
    return AddedFactor.of(editor.addKey(user, call.string("value"), description));
  }

  private @Nullable Object change(Call call) throws InterruptedException {
    editor.update(
        changed(call),
        call.path("id"),
        call.optional("description"),
        call.optional("enable").map(Flag::isOn));
    return null;
  }

  private @Nullable Object delete(Call call) throws InterruptedException {
    editor.delete(changed(call), call.path("id"));
    return null;
  }
}
