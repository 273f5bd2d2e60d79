package org.quorate.api.ha;

import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;

/** Rows of the method table below {@code /cluster/ha}, with Proxmox VE's privileges. */
final class HaMethod {
  static final String ROOT = "/cluster/ha";

  /** The path of the methods that Proxmox VE does not have. */
  static final String OWN = "/quorate";

  private static final Permission AUDIT = Permission.on("/", "Sys.Audit");
  private static final Permission CONSOLE = Permission.on("/", "Sys.Console");

  private HaMethod() {}

  /**
   * A read-only method.
   *
   * @param path below {@link #ROOT}
   */
  static Method read(String path, String description, Parameters parameters, Handler handler) {
    return new Method(Verb.GET, ROOT + path, description, parameters, AUDIT, handler);
  }

  /** A method that changes something. */
  static Method write(
      Verb verb, String path, String description, Parameters parameters, Handler handler) {
    return new Method(verb, ROOT + path, description, parameters, CONSOLE, handler);
  }

  /** A directory that every authenticated user may list. */
  static Method open(String path, Handler handler) {
    return new Method(
        Verb.GET,
        ROOT + path,
        "Directory index.",
        Parameters.none(),
        Permission.anyUser(),
        handler);
  }
}
