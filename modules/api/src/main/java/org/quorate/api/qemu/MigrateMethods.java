package org.quorate.api.qemu;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.guest.config.Drive;
import org.quorate.guest.config.VmConfig;
import org.quorate.guest.migration.MigrationForecast;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.MigrationPlan;
import org.quorate.guest.migration.MigrationRequest;
import org.quorate.guest.migration.MigrationRequest.HaRole;
import org.quorate.guest.migration.TargetStorages;
import org.quorate.guest.migration.check.MigrationPreconditions;
import org.quorate.guest.migration.nodes.Cidr;
import org.quorate.guest.qemu.CpuBaseline;
import org.quorate.guest.vm.Guests;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.ServiceId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.storage.VolumeId;

/**
 * Migrates a running or stopped guest. An HA-managed guest is migrated by HA's own call, which
 * carries {@code ha=1}; other calls only send a request to HA.
 */
final class MigrateMethods {
  private static final String MIGRATE = QemuMethods.GUEST + "/migrate";
  private static final long GIGABIT = 1_000_000_000 / 8;
  private static final String TYPE = "migration_type";
  private static final Permission MAY = Permission.on("/vms/{vmid}", "VM.Migrate");

  private final Guests guests;
  private final HaRequests ha;
  private final Supplier<String> datacenter;

  /**
   * @param datacenter the text of datacenter.cfg
   */
  MigrateMethods(Guests guests, HaRequests ha, Supplier<String> datacenter) {
    this.guests = guests;
    this.ha = ha;
    this.datacenter = datacenter;
  }

  List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            MIGRATE,
            "Where the VM could move, and what keeps it from the other nodes.",
            Parameters.builder().optional("target", Type.NODE, "Only this node").build(),
            MAY,
            this::preconditions),
        new Method(
            Verb.GET,
            QemuMethods.GUEST + "/quorate/obstacles",
            "What this node lacks to run a VM of any node.",
            Parameters.builder()
                .optional("running", Type.BOOLEAN, "It runs, and needs its memory here at once")
                .build(),
            MAY,
            call ->
                Map.of(
                    "missing",
                    guests.launchPlanner().obstacles(call.vmid(), call.flag("running", false)))),
        new Method(
            Verb.GET,
            QemuMethods.GUEST + "/quorate/volume",
            "What this node has under the name of a volume of a VM of any node.",
            Parameters.builder().required("volume", Type.text(1024), "The volume's ID").build(),
            MAY,
            this::findVolume),
        new Method(
            Verb.GET,
            QemuMethods.GUEST + "/quorate/migration-forecast",
            "How much of its memory a running VM changes, and how long moving it would take.",
            Parameters.none(),
            MAY,
            this::forecast),
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/cpu-baseline",
            "The best CPU type that all nodes have.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit"),
            call -> baseline()),
        new Method(
            Verb.POST,
            MIGRATE,
            "Move the VM to another node.",
            Parameters.builder()
                .required("target", Type.NODE, "The node to move it to")
                .optional("online", Type.BOOLEAN, "While it runs")
                .optional(
                    "bwlimit", Type.integer(0, Integer.MAX_VALUE), "KiB/s to send; 0 = no limit")
                .optional(
                    "migration_network", Type.text(64), "The network (CIDR) to send it through")
                .optional(
                    TYPE,
                    Type.oneOf("secure", "insecure"),
                    "secure: encrypted; insecure: as it is, which only root may choose (default:"
                        + " what datacenter.cfg says, else secure)")
                .optional("compressed", Type.BOOLEAN, "Compress the memory, for a slow network")
                .optional(
                    "auto-converge",
                    Type.BOOLEAN,
                    "Slow a VM down that changes its memory faster than it is sent (default: 1)")
                .optional(
                    "post-copy",
                    Type.BOOLEAN,
                    "Let it go over after one pass, the rest of its memory following; the loss of either node meanwhile ends it")
                .optional("with-local-disks", Type.BOOLEAN, "Copy disks on local storages too")
                .optional(
                    "targetstorage",
                    Type.text(1024),
                    "Where copied disks go: FROM:TO,FROM:TO, one storage for all, or 1 for those of"
                        + " the same name (default)")
                .notHere("a device of this host cannot go along: remove it first", "force")
                .notHere(
                    "what a host's own firewall knows of connections stays there",
                    "with-conntrack-state")
                .optional("skiplock", Type.BOOLEAN, "Ignore locks; root@pam only")
                .optional("ha", Type.BOOLEAN, "The call comes from the HA manager; root@pam only")
                .build(),
            MAY.and(
                Permission.rootParameters("skiplock", "ha"),
                GuestRights.targetStorages(),
                Permission.guarded(
                    "`migration_type=insecure`: root@pam, unless datacenter.cfg sets it",
                    this::requireMayChoose)),
            this::migrate));
  }

  private Object findVolume(Call call) throws IOException {
    Map<String, Object> answer = new TreeMap<>();
    guests
        .volumeLookup()
        .find(call.vmid(), VolumeId.parse(call.string("volume")))
        .ifPresent(
            found -> {
              answer.put("size", found.size().bytes());
              found.changed().ifPresent(time -> answer.put("mtime", time.getEpochSecond()));
              found.copy().ifPresent(kind -> answer.put("copy", kind));
            });
    return answer;
  }

  private Object baseline() throws IOException {
    Map<String, Set<String>> told = new TreeMap<>(guests.migrationConditions().cpuFlags());
    List<String> silent = new ArrayList<>(told.keySet());
    silent.removeIf(node -> !told.getOrDefault(node, Set.of()).isEmpty());
    told.keySet().removeAll(silent);
    CpuBaseline best = CpuBaseline.of(told);
    Map<String, List<String>> lacking = new TreeMap<>();
    best.lacking().forEach((node, flags) -> lacking.put(node, List.copyOf(flags)));
    return Map.of("type", best.type(), "next", best.next(), "lacking", lacking, "silent", silent);
  }

  private Object migrate(Call call) throws IOException {
    VmId vmid = call.vmid();
    NodeName target = new NodeName(call.string("target"));
    guests.config(vmid); // an unknown VM is reported before invalid parameters
    HaRole role = haRole(call);
    MigrationRequest request =
        new MigrationRequest(
            vmid,
            target,
            role,
            call.flag("online", false),
            call.flag("with-local-disks", false),
            call.optional("targetstorage").map(TargetStorages::parse).orElse(TargetStorages.SAME),
            call.flag("post-copy", false),
            QemuMethods.ignoreLock(call));
    MigrationPlan plan = guests.migrator().plan(request, config -> transferOptions(call, config));
    if (role == HaRole.MANAGED) {
      refuseTransferOptions(call, vmid);
      if (plan.copiesDisks()) {
        throw ApiException.parameter(
            "with-local-disks",
            "VM " + vmid + " is under HA, whose disks every node must have: move them first.");
      }
      return task(call, "hamigrate", log -> request(vmid, target, log));
    }
    return task(
        call,
        "qmigrate",
        log -> {
          if (role == HaRole.NONE) {
            ha.warning(target).ifPresent(log::warn);
          }
          guests.migrator().migrate(plan, log);
        });
  }

  private HaRole haRole(Call call) throws IOException {
    if (call.flag("ha", false)) {
      return HaRole.CALLER;
    }
    return ha.steered(GuestType.VM.service(call.vmid())) ? HaRole.MANAGED : HaRole.NONE;
  }

  /**
   * A guest's memory is confidential, unless the cluster's administrator allows an unencrypted
   * transfer.
   */
  private void requireMayChoose(Call call) {
    boolean insecure = call.optional(TYPE).filter("insecure"::equals).isPresent();
    if (insecure && !MigrationOptions.isInsecure(datacenter.get())) {
      throw ApiException.parameter(
          TYPE,
          "Only root may send the memory without encryption: set 'migration: type=insecure' in"
              + " datacenter.cfg to permit it to all.");
    }
  }

  private static Object task(Call call, String type, TaskBody body) {
    return call.tasks().start(type, call.vmid().toString(), call.user(), body).toString();
  }

  /** A request to the HA manager cannot carry these options. */
  private void refuseTransferOptions(Call call, VmId vmid) {
    String set = MigrationOptions.isInsecure(datacenter.get()) ? "insecure" : "secure";
    for (String option :
        List.of("bwlimit", "migration_network", TYPE, "compressed", "auto-converge", "post-copy")) {
      boolean same = option.equals(TYPE) && call.optional(TYPE).equals(Optional.of(set));
      if (call.optional(option).isPresent() && !same) {
        throw ApiException.parameter(
            option,
            "VM "
                + vmid
                + " is moved by the HA manager, by the settings of datacenter.cfg: leave the option"
                + " out.");
      }
    }
  }

  private void request(VmId vmid, NodeName target, Progress log) throws IOException {
    ServiceId sid = GuestType.VM.service(vmid);
    log.line("requesting HA to move " + sid + " to node '" + target + "'");
    for (ServiceId other : ha.move(sid, target)) {
      log.line(other + " stays with it and moves too");
    }
    log.line(
        "it moves in a task of its own: see 'ha-manager status' or 'ha-manager why " + sid + "'");
  }

  private MigrationOptions transferOptions(Call call, VmConfig config) {
    MigrationOptions options =
        MigrationOptions.of(
            call.integer("bwlimit", -1),
            call.optional("migration_network"),
            config,
            datacenter.get());
    options.network().ifPresent(Cidr::parse);
    return options
        .encrypted(call.optional(TYPE).map("secure"::equals).orElse(options.encrypted()))
        .sending(call.flag("compressed", false), call.flag("auto-converge", true));
  }

  /** Estimates for the bandwidth limit, or else for typical network speeds. */
  private Object forecast(Call call) throws IOException, InterruptedException {
    VmId vmid = call.vmid();
    long limit =
        MigrationOptions.of(-1, Optional.empty(), guests.config(vmid), datacenter.get())
            .bytesPerSecond();
    Map<String, Long> speeds = new LinkedHashMap<>();
    if (limit > 0) {
      speeds.put("the limit of " + limit / 1024 + " KiB/s", limit);
    } else {
      speeds.put("1 Gbit/s", GIGABIT);
      speeds.put("10 Gbit/s", 10 * GIGABIT);
    }
    MigrationForecast forecast = guests.liveMigration().forecast(vmid);
    List<Map<String, Object>> times = new ArrayList<>();
    speeds.forEach(
        (speed, bytes) -> {
          Map<String, Object> time = new LinkedHashMap<>(Map.of("speed", speed));
          forecast.seconds(bytes).ifPresent(seconds -> time.put("seconds", seconds));
          times.add(time);
        });
    return Map.of(
        "memory", forecast.memoryBytes(), "dirtied", forecast.dirtiedBytes(), "times", times);
  }

  private Object preconditions(Call call) throws IOException {
    VmId vmid = call.vmid();
    VmConfig config = guests.config(vmid);
    MigrationPreconditions conditions = guests.migrationConditions();
    List<String> allowed = new ArrayList<>();
    Map<String, Object> refused = new TreeMap<>();
    for (NodeName node : conditions.others()) {
      if (call.optional("target").map(node.value()::equals).orElse(true)) {
        List<String> why = conditions.reasons(vmid, config, node, guests.driver().running(vmid));
        if (why.isEmpty()) {
          allowed.add(node.value());
        } else {
          refused.put(node.value(), Map.of("reasons", why));
        }
      }
    }
    Map<String, Object> answer = new LinkedHashMap<>();
    answer.put("running", guests.driver().running(vmid) ? 1 : 0);
    answer.put("allowed_nodes", allowed);
    answer.put("not_allowed_nodes", refused);
    answer.put("local_disks", localDisks(config));
    answer.put("local_resources", conditions.localDevices(config));
    answer.put("mapped-resources", List.of());
    answer.put("mapped-resource-info", Map.of());
    answer.put("has-dbus-vmstate", 0);
    return answer;
  }

  private List<Map<String, Object>> localDisks(VmConfig config) throws IOException {
    List<Map<String, Object>> disks = new ArrayList<>();
    for (Drive drive : guests.migrationConditions().localDrives(config)) {
      disks.add(
          Map.of(
              "volid",
              drive.volume().map(String::valueOf).orElse(""),
              "drivename",
              drive.key(),
              "cdrom",
              drive.cdrom() ? 1 : 0));
    }
    return disks;
  }
}
