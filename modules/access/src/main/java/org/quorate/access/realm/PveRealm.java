package org.quorate.access.realm;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Optional;
import org.apache.commons.codec.digest.Crypt;
import org.jspecify.annotations.Nullable;
import org.quorate.access.store.AccessStore;
import org.quorate.access.store.SecretFile;

/**
 * The realm whose passwords the cluster stores itself, as SHA-2 hashes in the format of {@code
 * crypt(3)}.
 */
public final class PveRealm implements PasswordCheck {
  public static final String NAME = "pve";

  /** Longer ones only cost time to hash. */
  public static final int MAX_PASSWORD = 64;

  private static final String SALT =
      "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
  private static final int SALT_LENGTH = 16;
  private static final Answer WRONG = new Answer.Wrong("Authentication failure");

  private final AccessStore users;
  private final SecureRandom random = new SecureRandom();

  public PveRealm(AccessStore users) {
    this.users = users;
  }

  @Override
  public Answer check(String user, String password, String client) {
    Optional<String> kept =
        users
            .secret(SecretFile.PASSWORDS, user)
            .filter(hash -> hash.startsWith("$5$") || hash.startsWith("$6$"));
    if (kept.isEmpty() || password.length() > MAX_PASSWORD) {
      return WRONG;
    }
    try {
      byte[] given = Crypt.crypt(password, kept.get()).getBytes(StandardCharsets.UTF_8);
      return MessageDigest.isEqual(given, kept.get().getBytes(StandardCharsets.UTF_8))
          ? new Answer.Right()
          : WRONG;
    } catch (IllegalArgumentException damaged) {
      return new Answer.Wrong("the password hash in priv/shadow.cfg is corrupt");
    }
  }

  /**
   * Stores a user's new password.
   *
   * @param password null removes it, which disables password login
   */
  public void set(String user, @Nullable String password) {
    users.keep(
        SecretFile.PASSWORDS,
        user,
        password == null ? null : Crypt.crypt(password, "$5$" + salt()));
  }

  private String salt() {
    StringBuilder salt = new StringBuilder();
    random.ints(SALT_LENGTH, 0, SALT.length()).forEach(i -> salt.append(SALT.charAt(i)));
    return salt.toString();
  }
}
