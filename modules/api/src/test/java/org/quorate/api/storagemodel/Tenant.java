package org.quorate.api.storagemodel;

import java.util.Locale;
import java.util.Map;
import org.quorate.api.ApiException;
import org.quorate.api.Caller;
import org.quorate.api.Request;
import org.quorate.api.Verb;
import org.quorate.model.UserId;

/** The users besides root. Each may use the storages, and the guests that it is granted. */
enum Tenant {
  ANNA,
  BERT,
  /** Has a role on the pool, and so on every guest in it. */
  MEMBER;

  static final String POOL = "team";
  static final String ROLE = "PVEVMUser";

  static final String USER_CFG =
      """
      user:root@pam:1:0::::::
      user:anna@pve:1:0::::::
      user:bert@pve:1:0::::::
      user:member@pve:1:0::::::

      pool:team::::

      acl:1:/pool/team:member@pve:PVEVMUser:
      acl:1:/storage:anna@pve,bert@pve,member@pve:PVEDatastoreUser:
      """;

  private static final int FORBIDDEN = 403;

  boolean mayRead(TestCluster cluster, String node, String path, Map<String, String> parameters) {
    Caller caller = new Caller(UserId.parse(toString()), "127.0.0.1", null, null, false);
    try {
      cluster
          .daemon(node)
          .answer(new Request(Verb.GET, "/nodes/" + node + path, parameters, caller));
      return true;
    } catch (ApiException refused) {
      if (refused.status() != FORBIDDEN) {
        throw refused;
      }
      return false;
    }
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT) + "@pve";
  }
}
