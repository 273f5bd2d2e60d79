package org.quorate.access.tfa;

import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.ObjectKind;
import org.quorate.model.Refused;
import org.quorate.model.UserId;
import org.quorate.model.io.ErrorText;

/** Adds, changes and deletes the second factors of users. */
public final class FactorEditor {

  /** More factors add no security, and each costs a check at login. */
  private static final int FACTORS_MAX = 10;

  private final SecondFactors factors;

  public FactorEditor(SecondFactors factors) {
    this.factors = factors;
  }

  /** One factor of a user; refuses an unknown ID. */
  public Factor get(UserId user, String id) {
    return find(factors.of(user), id);
  }

  /**
   * Adds a TOTP factor and returns its ID.
   *
   * @param uri {@code otpauth://totp/…}
   * @param code the current code, which proves that the app has the secret
   */
  public String addTotp(UserId user, String uri, String code, String description) {
    Totp totp;
    try {
      totp = Totp.parse(uri);
    } catch (InvalidInput refused) {
      throw Refused.parameter("totp", ErrorText.message(refused));
    }
    if (totp.step(code, factors.now(), Long.MIN_VALUE / 2).isEmpty()) {
      throw Refused.parameter(
          "value",
          Message.of(
              "access.totp-code",
              "invalid TOTP code: check the clocks of the node and the device"));
    }
    return add(
        user, new Factor.App(UUID.randomUUID().toString(), description, factors.now(), true, totp));
  }

  /**
   * Adds a WebAuthn credential and returns its ID.
   *
   * @param response the browser's response to {@link SecondFactors#keyOptions}
   */
  public String addKey(UserId user, String response, String description) {
    try {
      return add(user, factors.newKey(user, UUID.randomUUID().toString(), description, response));
    } catch (InvalidInput refused) {
      throw Refused.parameter("value", ErrorText.message(refused));
    }
  }

  /** Changes a factor; an empty value keeps the present one. */
  public void update(
      UserId user, String id, Optional<String> description, Optional<Boolean> enabled) {
    factors.edit(
        user,
        own -> {
          Factor old = find(own, id);
          own.set(
              own.indexOf(old),
              old.changed(description.orElse(old.description()), enabled.orElse(old.enabled()))
                  .orElseThrow(() ->
                      new Refused(
                          Message.of(
                              "access.factor-not-editable",
                              "only TOTP and WebAuthn entries can be updated: add a new entry instead"))));
          return own;
        });
  }

  public void delete(UserId user, String id) {
    factors.edit(
        user,
        own -> {
          own.remove(find(own, id));
          return own;
        });
  }

  private String add(UserId user, Factor fresh) {
    factors.edit(
        user,
        own -> {
          if (own.size() >= FACTORS_MAX) {
            throw new Refused(
                Message.of(
                    "access.factor-limit",
                    "{user} has reached the limit of {max} second factors: delete one",
                    user,
                    FACTORS_MAX));
          }
          own.add(fresh);
          return own;
        });
    return fresh.id();
  }

  private static Factor find(List<Factor> factors, String id) {
    return factors.stream()
        .filter(one -> one.id().equals(id))
        .findFirst()
        .orElseThrow(() -> ObjectKind.FACTOR.missing(id));
  }
}
