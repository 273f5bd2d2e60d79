package org.quorate.api.remote.replicas;

import java.io.IOException;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.GuestTasks;
import org.quorate.guest.files.ReplicaCatalogs;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.offsite.store.RemoteReplicaStore;
import org.quorate.remote.plan.PendingActivations;
import org.quorate.tree.remote.GuestDefinition;
import org.quorate.tree.remote.GuestIdentity;
import org.quorate.tree.remote.NameMapping;
import org.quorate.tree.remote.RemoteReplicas;
import org.quorate.tree.remote.ReplicaIndex;

/**
 * {@code /cluster/remote-replicas}, for administrators. A change is a task on the replica's node.
 *
 * @param nodes sends a request to the node that it names, including this one
 */
public record ReplicaMethods(
    LocalActivation activation,
    PendingActivations pending,
    Function<Request, @Nullable Object> nodes,
    InstantSource clock)
    implements MethodSet {
  static final String POINT = "point";
  static final String BRIDGE_MAP = "bridge-map";
  static final String ON_NODE = "/nodes/{node}/remote-replicas/{vmid}";
  static final Type POINT_ID = Type.matching("[0-9a-f]{16}");

  private static final String ALL = "/cluster/remote-replicas";
  private static final String ONE = ALL + "/{vmid}";
  private static final String GUEST = "/vms/{vmid}";

  /** The account of a pairing has privileges on guests, and must not reach their old points. */
  private static final Permission CHANGE =
      Permission.on("/", "Sys.Modify").and(Permission.on(GUEST, "VM.Allocate"));

  private interface Work {
    void run(Call call, Progress log) throws IOException, InterruptedException;
  }

  private interface Placement {
    NodeName of(ReplicaIndex index) throws IOException;
  }

  private RemoteReplicaStore store() {
    return activation.store();
  }

  @Override
  public List<Method> methods() {
    Placement reader = store()::reader;
    return Stream.of(
            lists(),
            task(
                "activate",
                "Make a recovery point the stopped guest, after a failover. An existing guest's disks become unused disks.",
                Parameters.builder()
                    .required(POINT, POINT_ID, "The recovery point")
                    .optional(BRIDGE_MAP, Type.STRING, "Other bridges: one for all, or FROM:TO,...")
                    .build(),
                store()::activator,
                this::activate),
            task(
                "verify",
                "Read a replica's recovery points and check their checksums.",
                Parameters.none(),
                reader,
                (call, log) -> store().verify(call.vmid(), log)),
            task(
                "prune",
                "Apply a replica's retention now, and discard the data of interrupted syncs.",
                Parameters.none(),
                reader,
                (call, log) -> store().prune(call.vmid(), log)),
            task(
                "remove",
                "Remove a replica with its volumes and recovery points, or only one point.",
                Parameters.builder()
                    .optional(POINT, POINT_ID, "Remove only this recovery point")
                    .build(),
                reader,
                this::remove))
        .flatMap(List::stream)
        .toList();
  }

  static NameMapping bridges(Call call) {
    return call.optional(BRIDGE_MAP).map(NameMapping::parse).orElse(NameMapping.SAME);
  }

  private List<Method> lists() {
    return List.of(
        new Method(
            Verb.GET,
            ALL,
            "List the replicas that this cluster keeps for other clusters.",
            Parameters.none(),
            Permission.rows(GUEST, "VM.Audit"),
            Answering.withList(
                ReplicaRow.class,
                _ ->
                    store().indexes().all().stream()
                        .map(one -> ReplicaRow.of(one, clock.instant()))
                        .toList())),
        new Method(
            Verb.GET,
            ONE + "/points",
            "List a replica's recovery points, the newest first.",
            Parameters.none(),
            Permission.on(GUEST, "VM.Audit"),
            Answering.withList(
                ReplicaPointRow.class,
                call ->
                    store().indexes().require(call.vmid()).points().stream()
                        .map(point -> ReplicaPointRow.of(point, clock.instant()))
                        .toList())),
        new Method(
            Verb.DELETE,
            ONE,
            "Forget a replica whose node or storage is lost. Its files and volumes are not removed.",
            Parameters.none(),
            CHANGE,
            call -> {
              store().forget(call.vmid(), Progress.SILENT);
              return null;
            }));
  }

  /** A method of the cluster, and the method of a node to which it passes the call. */
  private List<Method> task(
      String action, String description, Parameters parameters, Placement placement, Work work) {
    return List.of(
        new Method(
            Verb.POST,
            ONE + "/" + action,
            description,
            parameters,
            CHANGE,
            call -> {
              NodeName node = placement.of(store().indexes().require(call.vmid()));
              String path = "/nodes/" + node + "/remote-replicas/" + call.vmid() + "/" + action;
              Map<String, String> given = new HashMap<>();
              List.of(POINT, BRIDGE_MAP)
                  .forEach(key ->
                      Optional.ofNullable(call.all().get(key))
                          .ifPresent(value -> given.put(key, value)));
              return nodes.apply(new Request(Verb.POST, path, given, call.onward()));
            }),
        new Method(
            Verb.POST,
            ON_NODE + "/" + action,
            description,
            parameters,
            CHANGE,
            call -> {
              var exists = store().indexes().require(call.vmid());
              return GuestTasks.start(call, "replica-" + action, log -> work.run(call, log));
            }));
  }

  /** It completes a plan's unfinished takeover, which must not replace the guest afterwards. */
  private void activate(Call call, Progress log) throws IOException, InterruptedException {
    GuestIdentity identity = store().indexes().require(call.vmid()).guest();
    Optional<String> takeover = pending.takeover(identity);
    String request = ReplicaCatalogs.random();
    GuestDefinition guest =
        activation.run(
            call.vmid(),
            call.string(POINT),
            bridges(call),
            takeover.map(id -> RemoteReplicas.onBehalfOf(id, request)).orElse(request),
            log);
    if (takeover.isPresent()) {
      pending.set(identity, Optional.empty());
      log.line("repeat 'quorate recovery failover' to start the guest and to replicate it back");
      if (guest.highlyAvailable()) {
        log.warn(
            "the guest was an HA resource in the other cluster: add it with 'ha-manager add "
                + guest.type().service(call.vmid())
                + "'");
      }
    }
  }

  private void remove(Call call, Progress log) throws IOException, InterruptedException {
    Optional<String> point = call.optional(POINT);
    if (point.isPresent()) {
      store().removePoint(call.vmid(), point.get(), log);
    } else {
      store().remove(call.vmid(), log);
    }
  }
}
