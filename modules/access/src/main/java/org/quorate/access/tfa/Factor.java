package org.quorate.access.tfa;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.Message;

/** One second factor of a user. Times are seconds since 1970. */
public sealed interface Factor {
  String id();

  /** As the API names it. */
  String type();

  String description();

  /** The description, with a code unless the user wrote it. */
  default Message summary() {
    return Message.verbatim(description());
  }

  long created();

  boolean enabled();

  /** A TOTP authenticator app. */
  record App(String id, String description, long created, boolean enabled, Totp totp)
      implements Factor {
    @Override
    public String type() {
      return "totp";
    }
  }

  /**
   * Recovery keys, each valid for one login.
   *
   * @param hashes SHA-256 of the unused keys, in hexadecimal
   */
  record Recovery(long created, Set<String> hashes) implements Factor {
    static final String ID = "recovery";

    @Override
    public String toString() {
      return "Recovery[" + description() + "]";
    }

    @Override
    public String id() {
      return ID;
    }

    @Override
    public String type() {
      return "recovery";
    }

    @Override
    public String description() {
      return summary().text();
    }

    @Override
    public Message summary() {
      return Message.of("access.recovery-keys-left", "{n} recovery keys left", hashes.size());
    }

    @Override
    public boolean enabled() {
      return true;
    }
  }

  /**
   * A WebAuthn security key.
   *
   * @param domain its relying party ID
   * @param credential its ID and public key, in base64url
   */
  record Key(
      String id,
      String description,
      long created,
      boolean enabled,
      String domain,
      String credential)
      implements Factor {
    @Override
    public String type() {
      return "webauthn";
    }
  }

  /** A factor that was enrolled in Proxmox VE and can be verified only there. */
  record Elsewhere(String id, String type) implements Factor {
    @Override
    public String description() {
      return summary().text();
    }

    @Override
    public Message summary() {
      return Message.of(
          "access.factor-unusable",
          "created by Proxmox VE and not usable here: add a new second factor");
    }

    @Override
    public long created() {
      return 0;
    }

    @Override
    public boolean enabled() {
      return true;
    }
  }

  /** A copy with a new description and enabled flag; empty for a factor that cannot be changed. */
  default Optional<Factor> changed(String description, boolean enabled) {
    return switch (this) {
      case App app ->
          Optional.of(new App(app.id(), description, app.created(), enabled, app.totp()));
      case Key key ->
          Optional.of(
              new Key(
                  key.id(), description, key.created(), enabled, key.domain(), key.credential()));
      case Recovery codes -> Optional.empty();
      case Elsewhere other -> Optional.empty();
    };
  }

  /** The factors that are accepted at login. */
  static List<Factor> usable(List<Factor> factors) {
    return factors.stream()
        .filter(Factor::enabled)
        .filter(one -> !(one instanceof Elsewhere))
        .filter(one -> !(one instanceof Recovery codes && codes.hashes().isEmpty()))
        .toList();
  }
}
