package org.quorate.api.host.network;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Page;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.disclosure.InterfacesView;
import org.quorate.host.network.GuestNicCounters;
import org.quorate.host.network.HostInterface;
import org.quorate.host.network.NetworkFiles;
import org.quorate.host.network.NetworkStatus;

/**
 * {@code /nodes/{node}/network}: the interfaces according to interfaces(5) and the kernel, and the
 * counters of guests' NICs.
 */
public final class NetworkMethods implements MethodSet {
  private static final String ALL = "/nodes/{node}/network";

  private final NetworkStatus status;
  private final NetworkFiles files;

  public NetworkMethods(NetworkStatus status, NetworkFiles files) {
    this.status = status;
    this.files = files;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        get(
            ALL,
            "List a node's network interfaces.",
            Parameters.builder()
                .optional(
                    "type",
                    Type.oneOf(
                        "bridge",
                        "bond",
                        "eth",
                        "alias",
                        "vlan",
                        "fabric",
                        "OVSBridge",
                        "OVSBond",
                        "OVSPort",
                        "OVSIntPort",
                        "vnet",
                        "any_bridge",
                        "any_local_bridge",
                        "include_sdn"),
                    "Only list interfaces of this type")
                .build(),
            Permission.partial(
                "pending changes only if the caller has Sys.Audit or Sys.Modify on /nodes/{node}"),
            Answering.withRowsOf(HostInterface.class, this::list)),
        get(
            ALL + "/{iface}",
            "Get a network interface's configuration.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit"),
            Answering.with(HostInterface.class, call -> status.get(call.path("iface")))),
        get(
            "/nodes/{node}/netstat",
            "Get the traffic counters of the guests' network devices, in bytes.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit"),
            Answering.withList(GuestNicCounters.class, call -> status.guestCounters())));
  }

  private static Method get(
      String path,
      String description,
      Parameters parameters,
      Permission permission,
      org.quorate.api.Handler handler) {
    return new Method(Verb.GET, path, description, parameters, permission, handler);
  }

  private Object list(Call call) throws IOException {
    List<HostInterface> rows = status.list(call.optional("type").orElse("include_sdn"));
    String waiting =
        call.may("/nodes/" + call.node(), "Sys.Audit", "Sys.Modify")
            ? files.changes(text -> InterfacesView.text(call, text))
            : "";
    return waiting.isEmpty() ? rows : new Page(rows, Map.of("changes", waiting));
  }
}
