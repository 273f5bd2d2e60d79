package org.quorate.api.ceph;

import static org.quorate.api.ceph.CommonMethods.MAY_CHANGE;
import static org.quorate.api.ceph.CommonMethods.NODE;
import static org.quorate.api.ceph.CommonMethods.get;

import java.util.ArrayList;
import java.util.List;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.ceph.CephNode;
import org.quorate.ceph.DaemonType;
import org.quorate.ceph.Daemons;
import org.quorate.ceph.FileSystems;
import org.quorate.ceph.Monitors;
import org.quorate.ceph.status.CephDaemon;
import org.quorate.ceph.status.DaemonStatus;
import org.quorate.operations.tasks.TaskBody;

/** Monitors, managers and metadata servers. */
final class CephDaemonMethods {
  private final CephNode place;

  CephDaemonMethods(CephNode place) {
    this.place = place;
  }

  List<Method> methods() {
    List<Method> methods = new ArrayList<>();
    methods.add(
        get(
            NODE + "/mon",
            "Ceph's monitors.",
            Answering.withList(CephDaemon.class, call -> new DaemonStatus(place).monitors())));
    methods.add(
        get(
            NODE + "/mgr",
            "Ceph's managers.",
            Answering.withList(CephDaemon.class, call -> new DaemonStatus(place).managers())));
    methods.add(
        get(
            NODE + "/mds",
            "List the Ceph metadata servers.",
            Answering.withList(
                CephDaemon.class, call -> new DaemonStatus(place).metadataServers())));
    methods.add(
        create(
            "mon/{monid}",
            "Create a monitor on a node. The first monitor bootstraps the Ceph cluster and also"
                + " gets a manager.",
            Parameters.builder()
                .optional("mon-address", Type.matching("[0-9a-fA-F.:]{2,45}"), "Monitor address")
                .build(),
            "cephcreatemon",
            (call, id) ->
                log -> new Monitors(place).create(id, call.optional("mon-address"), log)));
    methods.add(
        destroy(
            "mon/{monid}",
            "Remove a node's monitor.",
            "cephdestroymon",
            (call, id) -> log -> new Monitors(place).destroy(id, log)));
    methods.add(
        create(
            "mgr/{id}",
            "Create a manager on a node.",
            Parameters.none(),
            "cephcreatemgr",
            (call, id) -> log -> new Daemons(place).create(DaemonType.MANAGER, id, log)));
    methods.add(
        destroy(
            "mgr/{id}",
            "Remove a node's manager.",
            "cephdestroymgr",
            (call, id) -> log -> new Daemons(place).destroy(DaemonType.MANAGER, id, log)));
    methods.add(
        create(
            "mds/{name}",
            "Create a CephFS metadata server on a node.",
            Parameters.builder()
                .optional(
                    "hotstandby",
                    Type.BOOLEAN,
                    "Enable standby-replay: standby servers follow the active one for a faster failover")
                .build(),
            "cephcreatemds",
            (call, id) ->
                log -> {
                  new Daemons(place).create(DaemonType.METADATA, id, log);
                  if (call.flag("hotstandby", false)) {
                    new FileSystems(place).followClosely(log);
                  }
                }));
    methods.add(
        destroy(
            "mds/{name}",
            "Remove a node's metadata server.",
            "cephdestroymds",
            (call, id) -> log -> new Daemons(place).destroy(DaemonType.METADATA, id, log)));
    return methods;
  }

  private interface Work {
    TaskBody of(Call call, String id);
  }

  private static Method create(
      String path, String description, Parameters parameters, String task, Work work) {
    return method(Verb.POST, path, description, parameters, task, work);
  }

  private static Method destroy(String path, String description, String task, Work work) {
    return method(Verb.DELETE, path, description, Parameters.none(), task, work);
  }

  private static Method method(
      Verb verb, String path, String description, Parameters parameters, String task, Work work) {
    String variable = path.replaceFirst(".*\\{(.*)}", "$1");
    String kind = path.replaceFirst("/.*", "");
    return new Method(
        verb,
        NODE + "/" + path,
        description,
        parameters,
        MAY_CHANGE,
        call -> {
          String id = call.path(variable);
          return call.tasks()
              .start(
                  task,
                  kind + "." + id.replaceAll("[^A-Za-z0-9_-]", "_"),
                  call.user(),
                  work.of(call, id))
              .toString();
        });
  }
}
