package org.quorate.api.daemon;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.quorate.access.AccessControl;
import org.quorate.access.pam.PamRealm;
import org.quorate.access.session.Sessions;
import org.quorate.access.store.AccessStore;
import org.quorate.access.syslog.SyslogLoginLog;
import org.quorate.api.MethodSet;
import org.quorate.api.access.AccessApi;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.console.TicketMethods;
import org.quorate.api.overview.ResourceVisibility;
import org.quorate.api.pools.PoolMethods;
import org.quorate.api.rest.RestServer;
import org.quorate.cluster.pki.TicketKeyFiles;
import org.quorate.cluster.status.ClusterResources;

/** Builds access control: logins, users, realms, permissions and pools. */
final class AccessWiring {
  private final NodeContext node;
  private final AccessControl access;

  AccessWiring(NodeContext node) {
    this.node = node;
    ApiSettings settings = node.settings();
    access =
        AccessControl.of(
            node.tree(),
            node.lock(),
            new AccessControl.Node(
                new TicketKeyFiles(settings.etcPve()),
                new PamRealm(settings.pamConfiguration(), settings.pamService()),
                new SyslogLoginLog(node.clusterLog()::info),
                () -> node.cluster().info().foreign(),
                RestServer.Listen.REFUSAL_DELAY),
            node.clock());
  }

  AccessStore users() {
    return access.store();
  }

  AccessControl control() {
    return access;
  }

  Sessions sessions() {
    return access.sessions();
  }

  List<MethodSet> methods(ClusterResources resources, ConsoleTickets consoles) {
    AccessStore users = users();
    List<MethodSet> methods = new ArrayList<>();
    methods.add(
        new PoolMethods(
            users, access.pools(), call -> ResourceVisibility.members(call, resources)));
    methods.addAll(AccessApi.methods(access, node.members()::clusterName));
    methods.add(
        new TicketMethods(
            consoles,
            (user, path) ->
                users.active(user) ? users.decision().on(user, path).keySet() : Set.of()));
    return methods;
  }

  void schedule() {
    access
        .syncJobs()
        .schedule(node.scheduler(), node.settings().run(), node.tasks(), node.members()::isFirst);
  }
}
