package org.quorate.api.bulk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Caller;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.guest.bulk.action.GuestSelection;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;

/**
 * Starts, suspends, migrates and shuts down guests across the cluster in one task, whose log has
 * each guest's result.
 */
public final class ClusterBulkMethods implements MethodSet {
  private static final String PATH = "/cluster/bulk-action/guest/";

  /** Where the cluster's guests are. */
  @FunctionalInterface
  public interface Places {
    SortedMap<VmId, NodeName> get() throws IOException;
  }

  private final Places places;
  private final Function<Request, @Nullable Object> nodes;

  /**
   * @param nodes sends a request to the node that it names, including this one
   */
  public ClusterBulkMethods(Places places, Function<Request, @Nullable Object> nodes) {
    this.places = places;
    this.nodes = nodes;
  }

  @Override
  public List<Method> methods() {
    BulkRights rights = new BulkRights(() -> places.get().keySet());
    return List.of(
        method(
            "start",
            "Start guests on all nodes, each node's by their 'startup' order.",
            chosen()
                .optional(
                    "timeout", Type.integer(0, 86_400), "Has no effect: a start has its own limit"),
            rights.power(),
            call -> task(call, "start", "startall", Map.of("force", "1"))),
        method(
            "shutdown",
            "Shut guests down on all nodes, each node's in the reverse of their 'startup' order.",
            BulkMethods.withPatience(chosen()),
            rights.power(),
            call -> task(call, "shutdown", "stopall", given(call, "force-stop", "timeout"))),
        method(
            "suspend",
            "Stop the processors of guests on all nodes; with to-disk save their memory and end"
                + " them.",
            chosen()
                .optional("to-disk", Type.BOOLEAN, "The next start goes on where each was")
                .optional("statestorage", Type.STORAGE, "Where to, with to-disk"),
            rights.suspend(false),
            this::suspend),
        method(
            "migrate",
            "Move guests of all nodes to one node, live those that run.",
            chosen()
                .required("target", Type.NODE, "To this node")
                .optional("online", Type.BOOLEAN, "Always taken as 1")
                .optional(
                    "with-local-disks",
                    Type.BOOLEAN,
                    "Copy disks on local storages of running VMs too"),
            rights.migrate(),
            call ->
                task(call, "migrate", "migrateall", given(call, "target", "with-local-disks"))));
  }

  private static Parameters.Builder chosen() {
    return Parameters.builder()
        .optional("vms", Type.LIST, "Only these guests, by their numbers")
        .optional(
            "max-workers",
            BulkMethods.WORKERS,
            "Guests at a time on each node (default: max_workers of datacenter.cfg, else 4)")
        .optional("maxworkers", BulkMethods.WORKERS, "As max-workers");
  }

  private static Method method(
      String name,
      String description,
      Parameters.Builder parameters,
      Permission permission,
      Handler handler) {
    return new Method(Verb.POST, PATH + name, description, parameters.build(), permission, handler);
  }

  private Object suspend(Call call) throws IOException {
    Map<String, String> parameters = given(call, "statestorage");
    parameters.put("to-disk", call.flag("to-disk", false) ? "1" : "0");

    return task(call, "suspend", "suspendall", parameters);
  }

  private static Map<String, String> given(Call call, String... names) {
    Map<String, String> given = new LinkedHashMap<>();
    for (String name : names) {
      call.optional(name).ifPresent(value -> given.put(name, value));
    }
    return given;
  }

  /**
   * Begins a task.
   *
   * @param action of {@link BulkMethods}
   */
  private Object task(Call call, String name, String action, Map<String, String> parameters)
      throws IOException {
    GuestSelection selection = BulkMethods.selection(call, true);

    SortedMap<VmId, NodeName> everywhere = places.get();
    Optional<VmId> unknown =
        selection.named().stream().filter(vmid -> !everywhere.containsKey(vmid)).findFirst();
    if (unknown.isPresent()) {
      throw ApiException.parameter("vms", "there is no VM " + unknown.get());
    }
    Map<String, String> wish = new LinkedHashMap<>(parameters);
    call.optional("max-workers")
        .or(() -> call.optional("maxworkers"))
        .ifPresent(workers -> wish.put("max-workers", workers));
    SortedMap<NodeName, Map<String, String>> wishes = new TreeMap<>();
    everywhere.forEach(
        (vmid, node) -> {
          if (selection.has(vmid) && !node.value().equals(parameters.get("target"))) {
            Map<String, String> own =
                wishes.computeIfAbsent(node, any -> new LinkedHashMap<>(wish));
            if (!selection.everything()) {
              own.merge("vms", vmid.toString(), (before, one) -> before + "," + one);
            }
          }
        });
    return call.tasks()
        .start("bulk" + name, "", call.user(), log -> run(call.onward(), wishes, action, log))
        .toString();
  }

  /** Runs on all nodes in parallel; an interrupt cancels the work on each. */
  private void run(
      Caller caller, SortedMap<NodeName, Map<String, String>> wishes, String action, Progress log)
      throws InterruptedException, ExecutionException {
    List<Callable<Boolean>> works = new ArrayList<>();
    wishes.forEach(
        (node, wish) ->
            works.add(
                () -> {
                  new RemoteTask(nodes, caller, node, log).run(action, wish);
                  return true;
                }));
    try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Boolean> work : each.invokeAll(works)) {
        var unused = work.get();
      }
    }
  }
}
