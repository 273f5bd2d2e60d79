package org.quorate.api.lxc;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.GuestStarter;
import org.quorate.api.guests.GuestTasks;
import org.quorate.api.guests.StatusRow;
import org.quorate.guest.StartOptions;
import org.quorate.guest.lifecycle.StartOverrides;
import org.quorate.guest.lxc.driver.Containers;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.model.tree.Mount;
import org.quorate.operations.tasks.TaskBody;

/**
 * A container's power operations. For an HA-managed container, start, stop and shutdown only send a
 * request to HA; HA's own calls carry {@code ha=1} and do the work.
 */
record PowerMethods(Containers containers, HaGuestRules ha) implements MethodSet {
  private static final int SHUTDOWN_SECONDS = 60;
  private static final String TIMEOUT = "timeout";
  private static final String WAIT =
      "Time in seconds to wait for the container to shut down (default: 60)";
  private static final String RECOVERED = "recovered";
  private static final String FENCED = "recovered-from";
  private static final Permission POWER = Permission.on(ContainerMethods.PATH, "VM.PowerMgmt");
  private static final Permission STOP = POWER.and(Permission.rootParameters("skiplock", "ha"));

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            ContainerParameters.CONTAINER + "/start-check",
            "List what prevents a container from starting on this node. The container may be on another node.",
            Parameters.none(),
            ContainerMethods.AUDIT,
            call -> StatusRow.of(containers.startCheck().of(call.vmid()))),
        power(
            "start",
            "Start the container.",
            ContainerParameters.forHa()
                .optional("debug", Type.BOOLEAN, "Copy LXC's debug log to the task log")
                .optional(
                    RECOVERED,
                    Type.BOOLEAN,
                    "The container is being recovered from a fenced node; HA manager only")
                .optional(
                    FENCED,
                    Type.NODE,
                    "The fenced node, whose multi-mount protection is cleared; HA manager only"),
            POWER.and(Permission.rootParameters("skiplock", "ha", RECOVERED, FENCED)),
            this::start),
        power(
            "stop",
            "Kill all processes of the container.",
            ContainerParameters.forHa()
                .optional(
                    "overrule-shutdown",
                    Type.BOOLEAN,
                    "Accepted for compatibility: a stop always overrules a pending shutdown"),
            STOP,
            this::stop),
        power(
            "shutdown",
            "Ask the container's init to shut down.",
            ContainerParameters.forHa()
                .optional(TIMEOUT, ContainerParameters.SECONDS, WAIT)
                .optional(
                    "forceStop", Type.BOOLEAN, "Stop the container by force after the timeout"),
            STOP,
            this::shutdown),
        power(
            "reboot",
            "Shut the container down and start it again, with its pending changes.",
            Parameters.builder().optional(TIMEOUT, ContainerParameters.SECONDS, WAIT),
            POWER,
            this::reboot),
        power(
            "suspend",
            "Freeze the container's processes; its memory stays allocated.",
            Parameters.builder(),
            POWER,
            call -> whileRunning(call, "vzsuspend", log -> containers.driver().pause(call.vmid()))),
        power(
            "resume",
            "Resume a suspended container.",
            Parameters.builder(),
            POWER,
            call ->
                whileRunning(call, "vzresume", log -> containers.driver().resume(call.vmid()))));
  }

  private static Method power(
      String name,
      String description,
      Parameters.Builder parameters,
      Permission permission,
      Handler handler) {
    return new Method(
        Verb.POST,
        ContainerParameters.CONTAINER + "/status/" + name,
        description,
        parameters.build(),
        permission,
        handler);
  }

  private Object start(Call call) throws IOException, InterruptedException {
    VmId vmid = call.vmid();
    boolean fromHa = call.flag("ha", false);
    StartOptions options = startOptions(call, fromHa);
    boolean debug = call.flag("debug", false);
    containers.config(vmid);
    return GuestStarter.of(containers, ha)
        .startTask(
            call,
            "vzstart",
            new GuestStarter.Request(options, fromHa, StartOverrides.NOTHING, debug));
  }

  private static StartOptions startOptions(Call call, boolean fromHa) {
    boolean recovered = call.flag(RECOVERED, false);
    Optional<NodeName> fenced = call.optional(FENCED).map(NodeName::new);
    if (!fromHa && (recovered || fenced.isPresent())) {
      throw ApiException.parameter(
          recovered ? RECOVERED : FENCED, "Only the HA manager may use this option.");
    }
    StartOptions options =
        new StartOptions(ContainerParameters.ignoreLock(call), recovered, fromHa);
    return fenced.map(options::recoveredFrom).orElse(options);
  }

  private Object stop(Call call) throws IOException {
    return isStoppedByHa(call)
        ? requestStop(call, 0)
        : GuestTasks.start(
            call,
            "vzstop",
            log ->
                containers.driver().stop(call.vmid(), ContainerParameters.ignoreLock(call), log));
  }

  private Object shutdown(Call call) throws IOException {
    boolean force = call.flag("forceStop", false);
    return isStoppedByHa(call)
        ? requestStop(call, (int) timeout(call).toSeconds())
        : GuestTasks.start(
            call,
            "vzshutdown",
            log ->
                containers
                    .driver()
                    .shutdown(
                        call.vmid(),
                        timeout(call),
                        force,
                        ContainerParameters.ignoreLock(call),
                        log));
  }

  private Object reboot(Call call) throws IOException {
    containers.ownership().requireQuorumToStart(call.vmid());
    return whileRunning(
        call, "vzreboot", log -> containers.driver().reboot(call.vmid(), timeout(call), log));
  }

  private Object whileRunning(Call call, String type, TaskBody body) throws IOException {
    containers.config(call.vmid());
    if (!containers.driver().running(call.vmid())) {
      throw ApiException.failed("CT " + call.vmid() + " not running");
    }
    return GuestTasks.start(call, type, body);
  }

  private static Duration timeout(Call call) {
    return Duration.ofSeconds(call.integer(TIMEOUT, SHUTDOWN_SECONDS));
  }

  /** Also refuses a container that is not here. Without /etc/pve, a stop is done directly. */
  private boolean isStoppedByHa(Call call) throws IOException {
    if (call.flag("ha", false)) {
      return false;
    }
    containers.misplaced().requireHere(call.vmid());
    try {
      return delegates(call);
    } catch (Mount.Missing unknown) {
      return false;
    }
  }

  private boolean delegates(Call call) throws IOException {
    return ha.delegates(
        call.vmid(),
        call.flag("ha", false),
        vmid -> containers.misplaced().find().containsKey(vmid));
  }

  private Object requestStop(Call call, int timeoutSeconds) {
    return GuestTasks.start(
        call, "hastop", log -> ha.requestStop(call.vmid(), timeoutSeconds, log));
  }
}
