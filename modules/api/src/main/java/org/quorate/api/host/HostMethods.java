package org.quorate.api.host;

import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.host.status.HostDetails;
import org.quorate.host.status.HostStatus;

/** The status and settings of a node's host. */
public final class HostMethods implements MethodSet {
  private final HostStatus host;
  private final InstantSource clock;

  public HostMethods(HostStatus host, InstantSource clock) {
    this.host = host;
    this.clock = clock;
  }

  @Override
  public List<Method> methods() {
    Permission audit = Permission.on("/nodes/{node}", "Sys.Audit");
    return List.of(
        new Method(
            Verb.GET,
            "/version",
            "Get the API version.",
            Parameters.none(),
            Permission.anyUser(),
            Answering.with(ProductVersion.ApiVersion.class, call -> ProductVersion.row())),
        ofNode(
            "version",
            "Get a node's version.",
            Permission.anyUser(),
            Answering.with(ProductVersion.ApiVersion.class, call -> ProductVersion.row())),
        ofNode(
            "status",
            "Get a node's status: load, memory and versions.",
            audit,
            Answering.with(HostDetails.class, call -> status())),
        ofNode("time", "A node's clock.", audit, Answering.with(HostTime.class, call -> time())));
  }

  private static Method ofNode(
      String name, String description, Permission permission, Handler handler) {
    return new Method(
        Verb.GET, "/nodes/{node}/" + name, description, Parameters.none(), permission, handler);
  }

  /**
   * {@code localtime} is the local wall-clock time encoded as if it were UTC, as clients expect.
   */
  record HostTime(long time, long localtime, String timezone) {}

  private HostTime time() {
    ZonedDateTime now = clock.instant().atZone(ZoneId.systemDefault());
    return new HostTime(
        now.toEpochSecond(),
        now.toEpochSecond() + now.getOffset().getTotalSeconds(),
        now.getZone().getId());
  }

  private HostDetails status() {
    return host.status("pve-manager/" + ProductVersion.VERSION + "/" + ProductVersion.REPOSITORY);
  }
}
