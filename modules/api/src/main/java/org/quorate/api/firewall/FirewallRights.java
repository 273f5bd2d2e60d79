package org.quorate.api.firewall;

import java.io.IOException;
import java.util.Optional;
import org.quorate.api.Call;
import org.quorate.api.Permission;
import org.quorate.api.disclosure.ClusterFileView;
import org.quorate.firewall.config.FirewallPath;
import org.quorate.firewall.reachability.EndpointName;
import org.quorate.firewall.reachability.Reachability;

/** The permission rules that depend on the named hosts and guests. */
final class FirewallRights {
  static final Permission SIMULATION =
      Permission.guarded(
          "Sys.Audit on each node and VM.Audit on each guest that from, via and to name",
          FirewallRights::checkEndpoints);

  private FirewallRights() {}

  private static void checkEndpoints(Call call) {
    for (EndpointName name : Reachability.Route.of(call.all(), call.node()).endpoints()) {
      switch (name) {
        case EndpointName.Outside _ -> {}
        case EndpointName.Host host -> call.require("/nodes/" + host.node(), "Sys.Audit");
        case EndpointName.Guest guest -> call.require("/vms/" + guest.vmid(), "VM.Audit");
      }
    }
  }

  /**
   * When the caller's view of a guest's log begins: older lines are of an earlier guest with its
   * ID.
   */
  static Optional<Long> logStart(Call call) throws IOException {
    return readsWholeLog(call)
        ? Optional.empty()
        : call.claimed(call.vmid()).map(second -> Math.min(second, Long.MAX_VALUE - 1) + 1);
  }

  static boolean readsWholeLog(Call call) {
    return call.may("/nodes/" + call.node(), "Sys.Syslog");
  }

  /** Whether the caller may list the rules of a file below /etc/pve, or read another file there. */
  static boolean mayRead(Call call, String file) {
    return FirewallPath.of(file)
        .map(path ->
            switch (path.kind()) {
              case CLUSTER -> call.may("/", "Sys.Audit");
              case HOST -> call.may("/" + file.substring(0, file.lastIndexOf('/')), "Sys.Audit");
              case GUEST -> call.may("/vms/" + file.replaceAll("[^0-9]", ""), "VM.Audit");
            })
        .orElseGet(() -> ClusterFileView.mayAudit(call, file));
  }
}
