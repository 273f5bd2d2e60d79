package org.quorate.api.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Verb;
import org.quorate.host.system.ServiceUnits;
import org.quorate.host.system.UnitStatus;

/** {@code /nodes/{node}/services}: the units that a cluster's node needs. */
public final class ServiceMethods implements MethodSet {
  private static final String ALL = "/nodes/{node}/services";
  private static final String ONE = ALL + "/{service}";

  private final ServiceUnits units;

  public ServiceMethods(ServiceUnits units) {
    this.units = units;
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(
        get(
            ALL,
            "List the node's cluster services.",
            Answering.withList(UnitStatus.class, call -> units.list())));
    methods.add(
        get(
            ONE,
            "Directory index.",
            call ->
                Stream.of("reload", "restart", "start", "state", "stop")
                    .map(name -> Map.of("name", name, "subdir", name))
                    .toList()));
    methods.add(
        get(
            ONE + "/state",
            "A service's state.",
            Answering.with(UnitStatus.class, call -> units.state(call.path("service")))));
    for (String verb : List.of("start", "stop", "restart", "reload")) {
      methods.add(
          new Method(
              Verb.POST,
              ONE + "/" + verb,
              verb.substring(0, 1).toUpperCase(java.util.Locale.ROOT)
                  + verb.substring(1)
                  + " a service.",
              Parameters.none(),
              Permission.on("/nodes/{node}", "Sys.Modify"),
              call -> act(call, verb)));
    }
    return methods;
  }

  private static Method get(String path, String description, org.quorate.api.Handler handler) {
    return new Method(
        Verb.GET,
        path,
        description,
        Parameters.none(),
        Permission.on("/nodes/{node}", "Sys.Audit"),
        handler);
  }

  private Object act(Call call, String verb) {
    ServiceUnits.Action action = units.prepare(call.path("service"), verb);
    return call.tasks().start("srv" + verb, action.unit(), call.user(), action.work()).toString();
  }
}
