package org.quorate.api.qemu;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Handler;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.GuestStarter;
import org.quorate.api.guests.GuestTasks;
import org.quorate.api.guests.StatusRow;
import org.quorate.guest.StartOptions;
import org.quorate.guest.lifecycle.StartOverrides;
import org.quorate.guest.vm.Guests;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.model.VmId;
import org.quorate.model.tree.Mount;

/**
 * A guest's power operations. For an HA-managed guest, start, stop and shutdown only send a request
 * to HA and return immediately; HA's own calls carry {@code ha=1} and do the work.
 */
final class PowerMethods {
  private static final int SHUTDOWN_SECONDS = 60;
  private static final Type SECONDS = Type.integer(0, 86_400);
  private static final String BETWEEN_NODES =
      "incoming migrations use a separate API: use 'migrate'";
  private static final String KEPT = "a VM's volumes always stay active";
  private static final Permission POWER = Permission.on(GuestRights.VM, "VM.PowerMgmt");
  private static final String MACHINE = "machine";
  private static final String FORCE_CPU = "force-cpu";
  private static final String TIMEOUT = "timeout";
  private static final String OWN_LIMIT = "a VM start uses its own timeouts";

  private final Guests guests;
  private final HaGuestRules ha;

  PowerMethods(Guests guests, HaGuestRules ha) {
    this.guests = guests;
    this.ha = ha;
  }

  List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            QemuMethods.GUEST + "/start-check",
            "List what prevents a VM from starting on this node. The VM may be on another node.",
            Parameters.none(),
            Permission.on(GuestRights.VM, "VM.Audit"),
            this::startCheck),
        power(
            "start",
            "Start the VM.",
            locked()
                .optional(
                    "recovered",
                    Type.BOOLEAN,
                    "Ignore stale image locks, because the VM is being recovered from a fenced node; HA"
                        + " manager only")
                .optional(MACHINE, Type.text(200), "Override the machine type for this start")
                .optional(
                    FORCE_CPU,
                    Type.text(1000),
                    "Override QEMU's -cpu argument for this start; root@pam only")
                .noEffect(TIMEOUT, SECONDS, OWN_LIMIT)
                .noEffect("migration_network", Type.STRING, BETWEEN_NODES)
                .noEffect("migration_type", Type.STRING, "secure", BETWEEN_NODES)
                .noEffect("nets-host-mtu", Type.STRING, BETWEEN_NODES)
                .noEffect("targetstorage", Type.STRING, BETWEEN_NODES)
                .noEffect("with-conntrack-state", Type.BOOLEAN, BETWEEN_NODES)
                .notHere(BETWEEN_NODES, "migratedfrom", "stateuri"),
            POWER.and(
                Permission.rootParameters("skiplock", "ha", FORCE_CPU, "recovered"),
                Permission.on(GuestRights.VM, "VM.Config.HWType").ifGiven(MACHINE)),
            this::start),
        power(
            "stop",
            "Stop the VM immediately, without a guest shutdown.",
            locked()
                .optional(
                    TIMEOUT,
                    SECONDS,
                    "Timeout in seconds before an unresponsive QEMU process is killed")
                .optional(
                    "overrule-shutdown",
                    Type.BOOLEAN,
                    "Accepted for compatibility: a stop always overrules a pending shutdown")
                .noEffect("keepActive", Type.BOOLEAN, KEPT)
                .notHere(BETWEEN_NODES, "migratedfrom"),
            POWER.and(Permission.rootParameters("skiplock", "ha")),
            this::stop),
        power(
            "shutdown",
            "Shut down the VM through its guest agent, or else through ACPI.",
            locked()
                .optional("timeout", SECONDS, "Time in seconds to wait for the guest to shut down")
                .optional("forceStop", Type.BOOLEAN, "Stop the VM by force after the timeout")
                .noEffect("keepActive", Type.BOOLEAN, KEPT),
            POWER.and(Permission.rootParameters("skiplock", "ha")),
            this::shutdown),
        power(
            "reboot",
            "Shut the VM down and start it again.",
            Parameters.builder()
                .optional("timeout", SECONDS, "Time in seconds to wait for the guest to shut down"),
            POWER,
            this::reboot),
        power(
            "reset",
            "Reset the VM.",
            Parameters.builder().optional("skiplock", Type.BOOLEAN, "Ignore locks; root@pam only"),
            POWER.and(GuestRights.SKIPLOCK),
            this::reset));
  }

  private static Parameters.Builder locked() {
    return Parameters.builder()
        .optional("skiplock", Type.BOOLEAN, "Ignore locks; root@pam only")
        .optional("ha", Type.BOOLEAN, "The call comes from the HA manager; root@pam only");
  }

  private static Method power(
      String name,
      String description,
      Parameters.Builder parameters,
      Permission permission,
      Handler handler) {
    return new Method(
        Verb.POST,
        QemuMethods.GUEST + "/status/" + name,
        description,
        parameters.build(),
        permission,
        handler);
  }

  private Object startCheck(Call call) throws IOException, InterruptedException {
    return StatusRow.of(guests.startCheck().of(call.vmid()));
  }

  private Object start(Call call) throws IOException, InterruptedException {
    VmId vmid = call.vmid();
    boolean ignoreLock = QemuMethods.ignoreLock(call);
    boolean fromHa = call.flag("ha", false);
    boolean recovered = call.flag("recovered", false);
    if (recovered && !fromHa) {
      throw ApiException.parameter("recovered", "Only the HA manager may use this option.");
    }
    guests.config(vmid);
    StartOptions options = new StartOptions(ignoreLock, recovered, fromHa);
    StartOverrides once = new StartOverrides(call.optional(MACHINE), call.optional(FORCE_CPU));
    return GuestStarter.of(guests, ha)
        .startTask(call, "qmstart", new GuestStarter.Request(options, fromHa, once, false));
  }

  private Object stop(Call call) throws IOException {
    VmId vmid = call.vmid();
    boolean ignoreLock = QemuMethods.ignoreLock(call);
    boolean fromHa = call.flag("ha", false);
    if (!fromHa) {
      guests.misplaced().requireHere(vmid);
    }
    return isStoppedByHa(vmid, fromHa)
        ? requestStop(call, 0)
        : GuestTasks.start(
            call, "qmstop", log -> guests.driver().stop(vmid, ignoreLock, patience(call), log));
  }

  private Object shutdown(Call call) throws IOException {
    VmId vmid = call.vmid();
    boolean ignoreLock = QemuMethods.ignoreLock(call);
    boolean force = call.flag("forceStop", false);
    boolean fromHa = call.flag("ha", false);
    if (!fromHa) {
      guests.misplaced().requireHere(vmid);
    }
    return isStoppedByHa(vmid, fromHa)
        ? requestStop(call, (int) timeout(call).toSeconds())
        : GuestTasks.start(
            call,
            "qmshutdown",
            log -> guests.driver().shutdown(vmid, timeout(call), force, ignoreLock, log));
  }

  private Object reboot(Call call) throws IOException {
    VmId vmid = call.vmid();
    requireRunning(vmid);
    guests.ownership().requireQuorumToStart(vmid);
    return GuestTasks.start(
        call, "qmreboot", log -> guests.driver().reboot(vmid, timeout(call), log));
  }

  private Object reset(Call call) throws IOException {
    VmId vmid = call.vmid();
    boolean ignoreLock = QemuMethods.ignoreLock(call);
    requireRunning(vmid);
    return GuestTasks.start(call, "qmreset", log -> guests.machines().reset(vmid, ignoreLock));
  }

  private void requireRunning(VmId vmid) throws IOException {
    guests.config(vmid);
    if (!guests.driver().running(vmid)) {
      throw ApiException.failed("VM " + vmid + " is not running");
    }
  }

  private static Duration timeout(Call call) {
    return Duration.ofSeconds(call.integer("timeout", SHUTDOWN_SECONDS));
  }

  private static Optional<Duration> patience(Call call) {
    return Optional.of(Duration.ofSeconds(call.integer(TIMEOUT, 0))).filter(Duration::isPositive);
  }

  /** Without /etc/pve the HA manager cannot be asked, and the guest is stopped directly. */
  private boolean isStoppedByHa(VmId vmid, boolean fromHa) throws IOException {
    try {
      return ha.delegates(vmid, fromHa, guest -> guests.misplaced().find().containsKey(guest));
    } catch (Mount.Missing unknown) {
      return false;
    }
  }

  private Object requestStop(Call call, int timeoutSeconds) {
    VmId vmid = call.vmid();
    return GuestTasks.start(call, "hastop", log -> ha.requestStop(vmid, timeoutSeconds, log));
  }
}
