package org.quorate.access.ldap;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import javax.naming.AuthenticationException;
import javax.naming.NamingException;
import org.jspecify.annotations.Nullable;
import org.quorate.access.realm.ConnectionCheck;
import org.quorate.access.realm.RealmFile;
import org.quorate.access.store.AccessStore;
import org.quorate.model.config.Section;

/**
 * Checks passwords by binding to an LDAP server (RFC 4513): as {@code NAME@DOMAIN} for Active
 * Directory, otherwise as the single entry that a search finds.
 */
public final class DirectoryRealm implements ConnectionCheck {
  private static final String WRONG = "Authentication failure";

  private final RealmFile realms;
  private final KnownServers known;

  public DirectoryRealm(RealmFile realms, AccessStore files) {
    this.known = new KnownServers(files);
    this.realms = realms;
  }

  /** Whether a realm of domains.cfg is a directory. */
  public Optional<Section> find(String realm) {
    return realms.directory(realm);
  }

  /**
   * Tries the realm's servers in order until one responds.
   *
   * @return why the password was rejected, for the log; null when it is correct
   */
  public @Nullable String check(Section realm, String user, String password) {
    // An LDAP server treats a bind without a password as anonymous, and accepts it.
    if (password.isEmpty() || password.indexOf(0) >= 0) {
      return WRONG;
    }
    DirectoryServer server = DirectoryServer.of(realm, known);
    String last = "realm '" + realm.id() + "' has no server configured";
    for (String address : server.addresses()) {
      try {
        return check(server, address, realm, user, password);
      } catch (AuthenticationException refused) {
        return WRONG;
      } catch (NamingException | IOException away) {
        last = address + " is unreachable: " + DirectoryConnection.describe(away);
      }
    }
    return last;
  }

  private @Nullable String check(
      DirectoryServer server, String address, Section realm, String user, String password)
      throws NamingException, IOException {
    if (realm.type().equals("ad")) {
      Optional<String> domain = realm.get("domain");
      if (domain.isEmpty()) {
        return "realm '" + realm.id() + "' has no domain";
      }
      login(server, address, user + "@" + domain.get(), password);
      return null;
    }
    String searcher = realm.get("bind_dn").orElse("");
    String secret = searcher.isEmpty() ? "" : realms.password(realm.id());
    String entry;
    try (DirectoryConnection search = server.connect(address)) {
      if (!searcher.isEmpty()) {
        try {
          search.login(searcher, secret);
        } catch (AuthenticationException refused) {
          return "the password of bind_dn is wrong";
        }
      }
      String attribute = realm.get("user_attr").orElse("uid");
      if (!RealmFile.isAttribute(attribute)) {
        return "user_attr is not a valid attribute name";
      }
      List<String> found = search.find(realm.get("base_dn").orElse(""), attribute, user);
      if (found.size() != 1) {
        return found.isEmpty() ? "no such user" : "the user name matches several LDAP entries";
      }
      entry = found.getFirst();
    }
    login(server, address, entry, password);
    return null;
  }

  private static void login(DirectoryServer server, String address, String name, String password)
      throws NamingException, IOException {
    try (DirectoryConnection connection = server.connect(address)) {
      connection.login(name, password);
    }
  }

  @Override
  public void checkConnection(Section realm, Optional<String> password) throws IOException {
    new DirectoryReader(realm, password.orElseGet(() -> realms.password(realm.id())), known)
        .check();
  }
}
