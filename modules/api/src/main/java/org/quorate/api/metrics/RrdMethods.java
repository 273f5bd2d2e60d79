package org.quorate.api.metrics;

import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.metrics.query.GuestHistory;
import org.quorate.metrics.rrd.Timeframe;
import org.quorate.metrics.store.MetricRow;
import org.quorate.metrics.store.MetricStore;
import org.quorate.model.StorageId;

/** {@code rrddata}: the metric history of a node, guest or storage for the last hour, day, …. */
public final class RrdMethods implements MethodSet {
  private static final Parameters WHICH =
      Parameters.builder()
          .required(
              "timeframe",
              Type.oneOf("hour", "day", "week", "month", "year", "decade"),
              "Time frame")
          .optional(
              "cf",
              Type.oneOf("AVERAGE", "MAX"),
              "Consolidation function: the average or the maximum of each interval")
          .build();

  private final MetricStore history;
  private final GuestHistory guests;

  public RrdMethods(MetricStore history, GuestHistory guests) {
    this.history = history;
    this.guests = guests;
  }

  @Override
  public List<Method> methods() {
    return List.of(
        method(
            "/nodes/{node}",
            "Get a node's metrics history.",
            Permission.on("/nodes/{node}", "Sys.Audit"),
            call -> history.ofNode(frame(call), peaks(call))),
        method(
            "/nodes/{node}/qemu/{vmid}",
            "Get a guest's metrics history across all nodes.",
            Permission.on("/vms/{vmid}", "VM.Audit"),
            call -> guests.everywhere(call.vmid(), frame(call), peaks(call))),
        method(
            "/nodes/{node}/lxc/{vmid}",
            "Get a container's metrics history across all nodes.",
            Permission.on("/vms/{vmid}", "VM.Audit"),
            call -> guests.everywhere(call.vmid(), frame(call), peaks(call))),
        method(
            "/nodes/{node}/qemu/{vmid}/quorate",
            "Get a guest's metrics history on one node; used between nodes.",
            Permission.nodesOnly(),
            call -> guests.here(call.vmid(), frame(call), peaks(call))),
        method(
            "/nodes/{node}/storage/{storage}",
            "Get a storage's usage history.",
            Permission.anyOn("/storage/{storage}", "Datastore.Audit", "Datastore.AllocateSpace"),
            call ->
                history.ofStorage(new StorageId(call.path("storage")), frame(call), peaks(call))));
  }

  private static Method method(
      String of,
      String description,
      Permission may,
      Answering.Source<List<? extends MetricRow>> rows) {
    return new Method(
        Verb.GET,
        of + "/rrddata",
        description,
        WHICH,
        may,
        Answering.withList(MetricRow.class, rows));
  }

  private static Timeframe frame(Call call) {
    return Timeframe.of(call.string("timeframe"));
  }

  private static boolean peaks(Call call) {
    return call.optional("cf").filter("MAX"::equals).isPresent();
  }
}
