package org.quorate.api.bulk;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Request;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.guest.GuestDriver;
import org.quorate.guest.GuestWaits;
import org.quorate.guest.bulk.action.BulkActions;
import org.quorate.guest.bulk.action.GuestSelection;
import org.quorate.migration.check.MigrationPreconditions;
import org.quorate.model.InvalidInput;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.model.io.ErrorText;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.vm.files.VmConfigStore;

/** Starts, suspends, migrates and shuts down many of a node's guests in one task. */
public final class BulkMethods implements MethodSet {
  /** The default shutdown timeout of a guest. */
  static final int SHUTDOWN_SECONDS = 180;

  static final Type TIMEOUT = Type.integer(0, 7200);

  /** A week. */
  private static final int LOCK_WAIT_MAX_MINUTES = 7 * 24 * 60;

  static final Type WORKERS = Type.integer(1, 64);

  private final BulkActions actions;
  private final Permission stateStorages;
  private final Consumer<NodeName> requireOnline;
  private final Function<Request, @Nullable Object> nodes;

  /**
   * @param nodes sends a request to the node that it names
   */
  public BulkMethods(
      BulkActions actions,
      VmConfigStore configs,
      GuestDriver vms,
      MigrationPreconditions conditions,
      Function<Request, @Nullable Object> nodes) {
    this.nodes = nodes;
    this.actions = actions;
    this.stateStorages = BulkRights.stateStorages(configs, vms);
    this.requireOnline = conditions::requireOnline;
  }

  /** Adds the parameters for the shutdown timeout and the action when it expires. */
  static Parameters.Builder withPatience(Parameters.Builder parameters) {
    return parameters
        .optional(
            "force-stop",
            Type.BOOLEAN,
            "Force-stop guests that do not shut down within the timeout (default: 1)")
        .optional(
            "timeout",
            TIMEOUT,
            "Shutdown timeout in seconds for guests whose 'startup' option sets no 'down' value"
                + " (default: 180)");
  }

  @Override
  public List<Method> methods() {
    BulkRights rights = new BulkRights(actions::local);
    return List.of(
        method(
            "startall",
            "Start the node's guests that have 'onboot' set, in their 'startup' order.",
            chosen().optional("force", Type.BOOLEAN, "Also start guests without 'onboot'"),
            rights.power(),
            this::startAll),
        method(
            "stopall",
            "Shut down the node's guests in reverse 'startup' order.",
            withPatience(chosen()),
            rights.power(),
            this::stopAll),
        method(
            "suspendall",
            "Hibernate the node's running VMs; they resume at their next start.",
            chosen()
                .optional(
                    "to-disk",
                    Type.BOOLEAN,
                    "Suspend to disk (default: 1); 0 only pauses the VMs, and freezes the containers")
                .optional(
                    "statestorage",
                    Type.STORAGE,
                    "Storage for the VM state (default: each VM's vmstatestorage, else the storage of"
                        + " its first disk)"),
            rights.suspend(true).and(stateStorages),
            this::suspendAll),
        method(
            "migrateall",
            "Migrate the node's guests to other nodes; running VMs are live-migrated, and running containers restarted.",
            chosen()
                .optional(
                    "target", Type.NODE, "Target node (default: a suitable node for each guest)")
                .optional("maxworkers", WORKERS, "Alias of max-workers")
                .optional(
                    "with-local-disks",
                    Type.BOOLEAN,
                    "Also migrate the local disks of running VMs"),
            rights.migrate(),
            this::migrateAll));
  }

  /** The parameters of every bulk action. */
  static Parameters.Builder common() {
    return Parameters.builder()
        .optional("vms", Type.LIST, "Only include guests with these IDs")
        .optional(
            "lockwait",
            Type.integer(0, LOCK_WAIT_MAX_MINUTES),
            "Minutes to wait for a guest that another task has locked (default: 180; for a shutdown 3, or 0 if it is of all guests)");
  }

  private static Parameters.Builder chosen() {
    return common()
        .optional(
            "max-workers",
            WORKERS,
            "Maximum number of guests to process in parallel (default: max_workers in"
                + " datacenter.cfg, else 4; for starts, one for each CPU from 4 to 32;"
                + " for migrations, from 2 to 4)");
  }

  private static Method method(
      String name,
      String description,
      Parameters.Builder parameters,
      Permission permission,
      Handler handler) {
    return new Method(
        Verb.POST, "/nodes/{node}/" + name, description, parameters.build(), permission, handler);
  }

  private Object startAll(Call call) {
    GuestSelection selection =
        waiting(
            call,
            call.flag("force", false),
            GuestWaits.DEFAULT_LIMIT,
            Optional.of(follower(call, "startall")));

    actions.requireQuorum();
    return task(call, "startall", log -> actions.startAll(selection, log));
  }

  private Object stopAll(Call call) {
    // Without a list, the host may be shutting down: a guest that leaves it keeps running.
    GuestSelection selection =
        selection(call, false).everything()
            ? waiting(call, false, Duration.ZERO, Optional.empty())
            : waiting(
                call,
                false,
                Duration.ofSeconds(SHUTDOWN_SECONDS),
                Optional.of(follower(call, "stopall")));
    int seconds = call.integer("timeout", SHUTDOWN_SECONDS);
    boolean force = call.flag("force-stop", true);
    return task(call, "stopall", log -> actions.shutDownAll(selection, seconds, force, log));
  }

  private Object suspendAll(Call call) {
    GuestSelection selection =
        waiting(call, false, GuestWaits.DEFAULT_LIMIT, Optional.of(follower(call, "suspendall")));
    boolean toDisk = call.flag("to-disk", true);
    Optional<StorageId> storage = call.optional("statestorage").map(StorageId::new);

    return task(call, "suspendall", log -> actions.suspendAll(selection, toDisk, storage, log));
  }

  private Object migrateAll(Call call) {
    Optional<NodeName> target = call.optional("target").map(NodeName::new);
    GuestSelection selection =
        waiting(
            call, true, GuestWaits.DEFAULT_LIMIT, target.map(_ -> follower(call, "migrateall")));
    if (target.filter(call.node()::equals).isPresent()) {
      throw ApiException.parameter(
          "target", Message.of("bulk.target-is-source", "The target is the source node."));
    }
    actions.requireQuorum();
    target.ifPresent(requireOnline);
    boolean copies = call.flag("with-local-disks", false);
    return task(call, "migrateall", log -> actions.migrateAll(selection, target, copies, log));
  }

  private static GuestSelection waiting(
      Call call, boolean anyway, Duration defaultWait, Optional<GuestSelection.Follower> follower) {
    GuestSelection chosen = selection(call, anyway);
    return new GuestSelection(
        chosen.named(),
        anyway,
        call.integer("maxworkers", chosen.workers()),
        call.optional("lockwait").map(Long::parseLong).map(Duration::ofMinutes).orElse(defaultWait),
        follower);
  }

  private GuestSelection.Follower follower(Call call, String action) {
    return (vmid, node, log) -> {
      Map<String, String> parameters = new HashMap<>(call.all());
      parameters.put("vms", vmid.toString());
      return node.value().equals(parameters.get("target"))
          || new RemoteTask(nodes, call.onward(), node, log).run(action, parameters);
    };
  }

  private static Object task(Call call, String type, TaskBody body) {
    return call.tasks().start(type, "", call.user(), body).toString();
  }

  /** The guests that a call names, or all, with its {@code max-workers}. */
  static GuestSelection selection(Call call, boolean anyway) {
    SortedSet<VmId> named = new TreeSet<>();
    try {
      call.list("vms").forEach(text -> named.add(VmId.parse(text)));
    } catch (InvalidInput wrong) {
      throw ApiException.parameter("vms", ErrorText.message(wrong));
    }
    if (named.isEmpty() && call.optional("vms").isPresent()) {
      throw ApiException.parameter(
          "vms",
          Message.of(
              "bulk.empty-list", "The list is empty: omit the option to select all guests."));
    }
    return new GuestSelection(named, anyway, call.integer("max-workers", 0));
  }
}
