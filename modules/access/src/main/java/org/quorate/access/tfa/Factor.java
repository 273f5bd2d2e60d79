package org.quorate.access.tfa;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** One second factor of a user. Times are seconds since 1970. */
public sealed interface Factor {
  String id();

  /** As the API names it. */
  String type();

  String description();

  long created();

  boolean enabled();

  /** An authenticator app. */
  record App(String id, String description, long created, boolean enabled, Totp totp)
      implements Factor {
    @Override
    public String type() {
      return "totp";
    }
  }

  /**
   * Codes on paper, each good for one login.
   *
   * @param hashes SHA-256 of those that are left, in hexadecimal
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
      return hashes.size() + " recovery keys left";
    }

    @Override
    public boolean enabled() {
      return true;
    }
  }

  /**
   * A security key.
   *
   * @param domain under which browsers see it
   * @param credential its identity and public key, in base 64 for addresses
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

  /** One that was set up in Proxmox VE and can be checked only there. */
  record Elsewhere(String id, String type) implements Factor {
    @Override
    public String description() {
      return "created by Proxmox VE: add a new one";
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

  /** The same under another description, counting or not; empty for one that cannot change. */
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

  /** Those that count at a login. */
  static List<Factor> usable(List<Factor> factors) {
    return factors.stream()
        .filter(Factor::enabled)
        .filter(one -> !(one instanceof Elsewhere))
        .filter(one -> !(one instanceof Recovery codes && codes.hashes().isEmpty()))
        .toList();
  }
}
