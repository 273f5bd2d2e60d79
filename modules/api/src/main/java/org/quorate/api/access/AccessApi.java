package org.quorate.api.access;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.access.AccessControl;
import org.quorate.access.store.AccessStore;
import org.quorate.api.MethodSet;

/** All methods for logins, users, realms and permissions. */
public final class AccessApi {
  private AccessApi() {}

  /**
   * The methods over one {@link AccessControl}.
   *
   * @param clusterName for the answer to a login; empty on a standalone node
   */
  public static List<MethodSet> methods(
      AccessControl access, Supplier<Optional<String>> clusterName) {
    AccessStore store = access.store();
    LoginReply reply = new LoginReply(access.sessions(), store, access.log(), clusterName);
    return List.of(
        new DomainMethods(access.realmFile(), access.realms()),
        new SyncMethods(access.sync()),
        new SyncJobMethods(access.syncJobs()),
        new OpenIdMethods(access.openIdLogin(), reply),
        new AccessMethods(
            store, access.passwordLogin(), reply, access.users(), access.confirmation()),
        new FactorMethods(store, access.factors(), access.factorEditor(), access.confirmation()),
        new UserMethods(store, access.users(), access.realmFile()),
        new TokenMethods(store, access.tokens()),
        new GroupMethods(store, access.groups()),
        new RoleMethods(store, access.roles()),
        new AclMethods(store, access.acls()));
  }
}
