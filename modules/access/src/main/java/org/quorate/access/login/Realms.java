package org.quorate.access.login;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.access.ldap.DirectoryRealm;
import org.quorate.access.realm.PasswordCheck;
import org.quorate.access.realm.PveRealm;
import org.quorate.model.UserId;
import org.quorate.model.config.Section;

/** The authentication realms that check passwords. */
public final class Realms {
  private final Map<String, PasswordCheck> builtIn;
  private final DirectoryRealm directories;

  /**
   * @param pam checks the host's users
   * @param directories the LDAP and Active Directory realms of domains.cfg
   */
  public Realms(PasswordCheck pam, PveRealm pve, DirectoryRealm directories) {
    this.directories = directories;
    builtIn = Map.of(UserId.ROOT.realm(), pam, PveRealm.NAME, pve);
  }

  /** Whether the realm's user names are case-insensitive. */
  public boolean ignoresCase(String realm) {
    return directories.find(realm).filter(one -> !one.flag("case-sensitive", true)).isPresent();
  }

  /** Why the password was rejected, for the log; null when it is correct. */
  public @Nullable String wrong(UserId user, String password, String client) {
    PasswordCheck realm = builtIn.get(user.realm());
    if (realm == null) {
      Optional<Section> directory = directories.find(user.realm());
      return directory.isPresent()
          ? directories.check(directory.get(), user.name(), password)
          : "no such realm";
    }
    return switch (realm.check(user.name(), password, client)) {
      case PasswordCheck.Answer.Right() -> null;
      case PasswordCheck.Answer.Wrong(String reason) -> reason;
    };
  }
}
