package org.quorate.api.bulk;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.Collectors;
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
import org.quorate.guest.bulk.action.MovedGuests;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.model.VmId;
import org.quorate.model.WatchedProgress;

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

  /** Whether HA controls a guest. */
  @FunctionalInterface
  public interface Managed {
    boolean test(VmId vmid) throws IOException;
  }

  /** Ends the pursuit of guests that keep moving. */
  private static final int PASSES_MAX = 5;

  private final Managed managed;
  private final Places places;
  private final Function<Request, @Nullable Object> nodes;

  /**
   * @param nodes sends a request to the node that it names, including this one
   */
  public ClusterBulkMethods(
      Places places, Managed managed, Function<Request, @Nullable Object> nodes) {
    this.managed = managed;
    this.places = places;
    this.nodes = nodes;
  }

  @Override
  public List<Method> methods() {
    BulkRights rights = new BulkRights(() -> places.get().keySet());
    return List.of(
        method(
            "start",
            "Start guests on all nodes, in each node's 'startup' order.",
            chosen()
                .noEffect(
                    "timeout", Type.integer(0, 86_400), "each guest start uses its own timeout"),
            rights.power(),
            call -> task(call, "start", "startall", Map.of("force", "1"))),
        method(
            "shutdown",
            "Shut down guests on all nodes, in each node's reverse 'startup' order.",
            BulkMethods.withPatience(chosen()),
            rights.power(),
            call -> task(call, "shutdown", "stopall", given(call, "force-stop", "timeout"))),
        method(
            "suspend",
            "Pause guests on all nodes, or hibernate them with to-disk.",
            chosen()
                .optional(
                    "to-disk",
                    Type.BOOLEAN,
                    "Suspend to disk; the guests resume at their next start")
                .optional("statestorage", Type.STORAGE, "Storage for the VM state, with to-disk"),
            rights.suspend(false),
            this::suspend),
        method(
            "migrate",
            "Migrate guests from all nodes to one node; running guests are live-migrated.",
            chosen()
                .required("target", Type.NODE, "Target node")
                .noEffect("online", Type.BOOLEAN, "1", "running VMs are always live-migrated")
                .optional(
                    "with-local-disks",
                    Type.BOOLEAN,
                    "Also migrate the local disks of running VMs"),
            rights.migrate(),
            call ->
                task(call, "migrate", "migrateall", given(call, "target", "with-local-disks"))));
  }

  private static Parameters.Builder chosen() {
    return BulkMethods.common()
        .optional(
            "max-workers",
            BulkMethods.WORKERS,
            "Maximum number of guests to process in parallel on each node (default: max_workers"
                + " in datacenter.cfg, else 4; for starts, one for each CPU from 4 to 32;"
                + " for migrations, from 2 to 4)")
        .optional("maxworkers", BulkMethods.WORKERS, "Alias of max-workers");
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
      throw ApiException.parameter(
          "vms", Message.of("bulk.unknown-guest", "VM {vmid} does not exist", unknown.get()));
    }
    Map<String, String> wish = new LinkedHashMap<>(parameters);
    call.optional("max-workers")
        .or(() -> call.optional("maxworkers"))
        .ifPresent(workers -> wish.put("max-workers", workers));
    wish.putAll(given(call, "lockwait"));
    SortedMap<VmId, NodeName> selected = new TreeMap<>(everywhere);
    selected.keySet().removeIf(vmid -> !selection.has(vmid));
    return call.tasks()
        .start(
            "bulk" + name,
            "",
            call.user(),
            log -> follow(call.onward(), action, wish, selected, selection.everything(), log))
        .toString();
  }

  /** Runs the action, and repeats it for the guests that it has missed because they moved. */
  private void follow(
      Caller caller,
      String action,
      Map<String, String> wish,
      SortedMap<VmId, NodeName> selected,
      boolean all,
      Progress log)
      throws IOException, InterruptedException, ExecutionException {
    MovedGuests moved = new MovedGuests(selected);
    Progress watched = new WatchedProgress(log, moved::read);
    SortedSet<NodeName> failed = run(caller, byNode(selected, wish, !all), action, watched, moved);
    if (all && action.equals("stopall")) {
      wish.putIfAbsent("lockwait", "0");
    }
    for (int pass = 1; ; pass++) {
      SortedMap<VmId, NodeName> missed = moved.missed(places.get());
      for (VmId vmid : List.copyOf(missed.keySet())) {
        // Naming a guest would change its HA state, which an action on all guests does not.
        if (all && !action.equals("migrateall") && managed.test(vmid)) {
          missed.remove(vmid);
        }
      }
      SortedMap<NodeName, Map<String, String>> wishes = byNode(missed, wish, true);
      if (wishes.isEmpty()) {
        break;
      }
      if (pass == PASSES_MAX) {
        log.warn(
            "guests " + missed.keySet() + " keep moving between nodes: repeat the action for them");
        failed.addAll(wishes.keySet());
        break;
      }
      wishes.forEach(
          (node, own) -> log.line("following guests to node '" + node + "': " + own.get("vms")));
      failed.addAll(run(caller, wishes, action, watched, moved));
    }
    if (!failed.isEmpty()) {
      throw new Refused(
          Message.of(
              "bulk.failed-on-nodes",
              "the action did not succeed on {nodes}: see the warnings",
              failed.stream().map(NodeName::value).collect(Collectors.joining(", "))));
    }
  }

  /** The parameters for each node that has one of the guests, except a migration's target. */
  private static SortedMap<NodeName, Map<String, String>> byNode(
      SortedMap<VmId, NodeName> guests, Map<String, String> wish, boolean named) {
    SortedMap<NodeName, Map<String, String>> wishes = new TreeMap<>();
    guests.forEach((vmid, node) -> {
      if (!node.value().equals(wish.get("target"))) {
        Map<String, String> own = wishes.computeIfAbsent(node, _ -> new LinkedHashMap<>(wish));
        if (named) {
          own.merge("vms", vmid.toString(), (before, one) -> before + "," + one);
        }
      }
    });
    return wishes;
  }

  /**
   * Runs on all nodes in parallel; an interrupt cancels the work on each.
   *
   * @return the nodes that have failed, unless only for guests that have left them
   */
  private SortedSet<NodeName> run(
      Caller caller,
      SortedMap<NodeName, Map<String, String>> wishes,
      String action,
      Progress log,
      MovedGuests moved)
      throws IOException, InterruptedException, ExecutionException {
    SortedSet<NodeName> failed = new ConcurrentSkipListSet<>();
    List<Callable<Boolean>> works = new ArrayList<>();
    wishes.forEach((node, wish) ->
        works.add(
            () -> new RemoteTask(nodes, caller, node, log).run(action, wish) || failed.add(node)));
    try (ExecutorService each = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<Boolean> work : each.invokeAll(works)) {
        var unused = work.get();
      }
    }
    SortedMap<VmId, NodeName> now = places.get();
    failed.removeIf(node -> moved.excuse(node, now));
    return failed;
  }
}
