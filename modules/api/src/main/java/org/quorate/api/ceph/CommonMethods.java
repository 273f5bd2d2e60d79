package org.quorate.api.ceph;

import java.util.List;
import java.util.Map;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;

/** What the methods of this package have in common. */
public final class CommonMethods {
  static final String NODE = "/nodes/{node}/ceph";
  static final Permission MAY_LOOK = Permission.anyOn("/", "Sys.Audit", "Datastore.Audit");
  static final Permission MAY_AUDIT = Permission.on("/", "Sys.Audit");
  static final Permission MAY_CHANGE = Permission.on("/", "Sys.Modify");

  private CommonMethods() {}

  static Method get(String path, String description, Handler handler) {
    return new Method(Verb.GET, path, description, Parameters.none(), MAY_LOOK, handler);
  }

  /** As {@link #get}, for information about the system rather than its storage. */
  static Method audit(String path, String description, Handler handler) {
    return new Method(Verb.GET, path, description, Parameters.none(), MAY_AUDIT, handler);
  }

  static Method index(String path, String... names) {
    return index(path, Permission.anyUser(), names);
  }

  static Method index(String path, Permission permission, String... names) {
    return new Method(
        Verb.GET,
        path,
        "Directory index.",
        Parameters.none(),
        permission,
        call -> List.of(names).stream().map(name -> Map.of("name", name, "subdir", name)).toList());
  }
}
