package org.quorate.api.cluster;

import java.util.List;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.cluster.resync.MemberConfiguration;

/** A node's corosync.conf, for the other nodes. */
public final class MemberConfigurationMethods implements MethodSet {

  private final MemberConfiguration configuration;

  public MemberConfigurationMethods(MemberConfiguration configuration) {
    this.configuration = configuration;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/corosync",
            "Get a node's corosync.conf; used by nodes that were offline when it changed.",
            Parameters.none(),
            Permission.nodesOnly(),
            call -> configuration.report()));
  }
}
