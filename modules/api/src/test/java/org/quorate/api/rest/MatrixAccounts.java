package org.quorate.api.rest;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.quorate.access.users.Roles;
import org.quorate.model.UserId;

/**
 * The accounts of the permission matrix: each built-in role in each scope. Calls name VM 100 and
 * the storage {@code store}, which are in the pool {@code shop}, on {@code node1}.
 */
final class MatrixAccounts {
  /** Where an account has its role. */
  enum Scope {
    NOWHERE(),
    OTHER_OBJECTS(
        "/vms/200",
        "/pool/other",
        "/storage/other",
        "/nodes/node2",
        "/access/groups/other",
        "/access/realm/other",
        "/mapping/pci/other",
        "/sdn/zones/localnetwork/other"),
    GUEST("/vms/100"),
    STORAGE("/storage/store"),
    NODE("/nodes/node1"),
    POOL("/pool/shop"),
    GROUP("/access/groups/staff", "/access/realm/pve"),
    TOP_WITHOUT_PROPAGATION("/"),
    EVERYWHERE("/"),
    /** A token without privilege separation, of the account that has the role everywhere. */
    TOKEN("/");

    private final String paths;

    Scope(String... paths) {
      this.paths = String.join(" ", paths);
    }

    List<String> paths() {
      return paths.isEmpty() ? List.of() : List.of(paths.split(" "));
    }
  }

  /** One account. */
  record Account(String role, Scope scope) {
    UserId id() {
      return scope == Scope.TOKEN
          ? new Account(role, Scope.EVERYWHERE).id().withToken("all")
          : new UserId(role + "-" + scope.name().toLowerCase(Locale.ROOT), "pve");
    }

    /** Whether it has the privilege there, by the rules of pveum(1). */
    boolean holds(String path, String privilege) {
      boolean covered =
          switch (scope) {
            case EVERYWHERE, TOKEN -> true;
            case TOP_WITHOUT_PROPAGATION -> path.equals("/");
            case POOL -> Set.of("/pool/shop", "/vms/100", "/storage/store").contains(path);
            default -> scope.paths().stream().anyMatch(own -> (path + "/").startsWith(own + "/"));
          };
      return covered && Roles.BUILT_IN.get(role).contains(privilege);
    }
  }

  private MatrixAccounts() {}

  static List<Account> all() {
    List<Account> all = new ArrayList<>(List.of(new Account(Roles.NO_ACCESS, Scope.NOWHERE)));
    for (String role : new TreeSet<>(Roles.BUILT_IN.keySet())) {
      for (Scope scope : Scope.values()) {
        if (scope != Scope.NOWHERE) {
          all.add(new Account(role, scope));
        }
      }
    }
    return all;
  }

  static String userCfg() {
    StringBuilder text =
        new StringBuilder(
            """
            user:anna@pve:1:0::::::
            group:staff:anna@pve::
            pool:shop::100:store:
            pool:other::200:other:
            """);
    for (Account account : all()) {
      if (account.scope() == Scope.TOKEN) {
        text.append("token:%s:0:0::\n".formatted(account.id()));
        continue;
      }
      text.append("user:%s:1:0::::::\n".formatted(account.id()));
      int propagate = account.scope() == Scope.TOP_WITHOUT_PROPAGATION ? 0 : 1;
      for (String path : account.scope().paths()) {
        text.append("acl:%d:%s:%s:%s:\n".formatted(propagate, path, account.id(), account.role()));
      }
    }
    return text.toString();
  }
}
