package org.quorate.api.qemu;

import static org.quorate.api.guests.GuestMigrateMethods.MAY;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.AllocationRights;
import org.quorate.api.guests.GuestMigrateMethods;
import org.quorate.api.qemu.MigrationEstimate.MigrationTime;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.migration.MigrationForecast;
import org.quorate.migration.MigrationOptions;
import org.quorate.migration.MigrationPlan;
import org.quorate.migration.MigrationRequest;
import org.quorate.migration.MigrationRequest.HaRole;
import org.quorate.migration.TargetStorages;
import org.quorate.migration.check.MigrationPreconditions;
import org.quorate.migration.disks.VolumeLookup;
import org.quorate.migration.live.LiveMigration;
import org.quorate.migration.nodes.Arrival;
import org.quorate.migration.nodes.TransferNetworks;
import org.quorate.migration.run.Migrator;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.storage.VolumeId;
import org.quorate.vm.config.VmConfig;
import org.quorate.vm.driver.QemuDriver;
import org.quorate.vm.files.VmConfigStore;
import org.quorate.vm.launch.LaunchPlanner;
import org.quorate.vm.qemu.CpuBaseline;

/**
 * The parameters and checks of a VM's migration, live or offline.
 *
 * @param datacenter the text of datacenter.cfg
 */
record MigrateMethods(
    VmConfigStore configs,
    QemuDriver driver,
    LaunchPlanner launchPlanner,
    LiveMigration liveMigration,
    MigrationPreconditions migrationConditions,
    Migrator migrator,
    VolumeLookup volumeLookup,
    HaRequests ha,
    Supplier<String> datacenter) {
  private static final String MIGRATE = QemuMethods.GUEST + "/migrate";
  private static final long GIGABIT = 1_000_000_000 / 8;
  private static final String TYPE = "migration_type";
  private static final String CONNTRACK = "with-conntrack-state";

  List<Method> methods() {
    return List.of(
        GuestMigrateMethods.preconditions(
            MIGRATE, Answering.with(VmMigrationTargets.class, this::preconditions)),
        new Method(
            Verb.GET,
            QemuMethods.GUEST + "/quorate/obstacles",
            "List the VM's requirements that this node does not meet. The VM may be on another node.",
            HardwareParameters.details(
                    Parameters.builder()
                        .optional(
                            "running",
                            Type.BOOLEAN,
                            "The VM is running, so its memory must be available on this node immediately")
                        .optional(
                            HardwareParameters.MACHINE,
                            Type.text(40),
                            "Machine type of the running VM: check its live migration instead of its next start")
                        .optional("kvm", Type.BOOLEAN, "Whether the running VM uses KVM")
                        .optional(
                            "memory",
                            Type.integer(1, 1L << 32),
                            "Memory size of the running VM in KiB")
                        .optional("network", Type.text(64), "Migration network (CIDR)")
                        .optional(
                            "copied",
                            Type.text(2048),
                            "Drives that the migration copies: scsi0,sata1"))
                .build(),
            MAY,
            Answering.with(
                UnmetRequirements.class, call -> new UnmetRequirements(obstacles(call)))),
        new Method(
            Verb.GET,
            QemuMethods.GUEST + "/quorate/volume",
            "Look up a VM's volume on this node. The VM may be on another node.",
            Parameters.builder().required("volume", Type.text(1024), "Volume ID").build(),
            MAY,
            Answering.with(TargetVolume.class, this::findVolume)),
        new Method(
            Verb.GET,
            QemuMethods.GUEST + "/quorate/migration-forecast",
            "Measure a running VM's dirty page rate and estimate the migration time.",
            Parameters.none(),
            MAY,
            Answering.with(MigrationEstimate.class, this::forecast)),
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/cpu-baseline",
            "Get the best CPU model that all nodes support.",
            Parameters.none(),
            Permission.on("/nodes/{node}", "Sys.Audit"),
            Answering.with(CommonCpuModel.class, call -> baseline())),
        new Method(
            Verb.POST,
            MIGRATE,
            "Migrate the VM to another node.",
            Parameters.builder()
                .required("target", Type.NODE, "Target node")
                .optional("online", Type.BOOLEAN, "Use live migration if the VM is running")
                .optional(
                    "bwlimit",
                    Type.integer(0, Integer.MAX_VALUE),
                    "Bandwidth limit in KiB/s; 0 means unlimited")
                .optional("migration_network", Type.text(64), "Migration network (CIDR)")
                .optional(
                    TYPE,
                    Type.oneOf("secure", "insecure"),
                    "Migration type: secure (encrypted) or insecure (unencrypted, root only); default:"
                        + " the setting in datacenter.cfg, else secure")
                .optional(
                    "compressed", Type.BOOLEAN, "Compress the memory stream, for slow networks")
                .optional(
                    "auto-converge",
                    Type.BOOLEAN,
                    "Auto-converge: throttle a VM that dirties its memory faster than it is transferred"
                        + " (default: 1)")
                .optional(
                    "post-copy",
                    Type.BOOLEAN,
                    "Use post-copy: switch over after one pass and transfer the remaining memory"
                        + " afterwards; the VM crashes if either node fails meanwhile")
                .optional("with-local-disks", Type.BOOLEAN, "Also migrate disks on local storage")
                .optional(
                    "targetstorage",
                    Type.text(1024),
                    "Target storages for local disks: a list of SOURCE:TARGET pairs, one storage ID for"
                        + " all disks, or 1 to use the same storage IDs as on the source (default)")
                .noEffect("force", Type.BOOLEAN, "a VM with a local device is never migrated")
                .optional(
                    CONNTRACK,
                    Type.BOOLEAN,
                    "Copy the conntrack entries of a VM whose firewall is enabled, so that its"
                        + " connections survive a live migration (default: 1)")
                .optional("skiplock", Type.BOOLEAN, "Ignore locks; root@pam only")
                .optional("ha", Type.BOOLEAN, "The call comes from the HA manager; root@pam only")
                .build(),
            MAY.and(
                Permission.rootParameters("skiplock", "ha"),
                AllocationRights.targetStorages("targetstorage"),
                Permission.guarded(
                    "only root@pam may use `migration_type=insecure`, unless datacenter.cfg sets that type",
                    this::requireMayChoose)),
            shared().migrate("qmigrate", this::plan)));
  }

  private List<Message> obstacles(Call call) throws IOException, InterruptedException {
    if (call.optional(HardwareParameters.MACHINE).isEmpty()) {
      return launchPlanner.obstacles(call.vmid(), call.flag("running", false));
    }
    Arrival arrival =
        new Arrival(
            HardwareParameters.read(call),
            HardwareParameters.keys(call, "copied"),
            call.optional("network"),
            call.flag("running", true));
    return migrationConditions.arrivals().obstacles(call.vmid(), arrival);
  }

  private TargetVolume findVolume(Call call) throws IOException {
    return TargetVolume.of(volumeLookup.find(call.vmid(), VolumeId.parse(call.string("volume"))));
  }

  private CommonCpuModel baseline() throws IOException {
    Map<String, Set<String>> told = new TreeMap<>(migrationConditions.cpuFlags());
    List<String> silent = new ArrayList<>(told.keySet());
    silent.removeIf(node -> !told.getOrDefault(node, Set.of()).isEmpty());
    told.keySet().removeAll(silent);
    CpuBaseline best = CpuBaseline.of(told);
    return new CommonCpuModel(best.type(), best.next(), best.lacking(), silent);
  }

  private GuestMigrateMethods shared() {
    return new GuestMigrateMethods(driver, configs, migrationConditions, ha);
  }

  private TaskBody plan(Call call, NodeName target, HaRole role) throws IOException {
    VmId vmid = call.vmid();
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
    MigrationPlan plan = migrator.plan(request, config -> transferOptions(call, config));
    if (role == HaRole.MANAGED) {
      ignoreTransferOptions(call, vmid);
      if (plan.copiesDisks()) {
        throw ApiException.parameter(
            "with-local-disks",
            Message.of(
                "migration.local-disks-under-ha",
                "VM {vmid} is managed by HA, so its disks must be available on every node: move them first.",
                vmid));
      }
    }
    return log -> migrator.migrate(plan, log);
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
          Message.of(
              "migration.insecure-root-only",
              "Only root may use unencrypted migration: set 'migration: type=insecure' in datacenter.cfg to allow it for all users."));
    }
  }

  /**
   * A request to the HA manager cannot carry these options. They are ignored, unless the VM's
   * memory would then be sent unencrypted against the caller's wish, or over another network.
   */
  private void ignoreTransferOptions(Call call, VmId vmid) {
    Message reason = shared().migratedByHa(vmid);
    boolean insecure = MigrationOptions.isInsecure(datacenter.get());
    Map<String, String> encryption =
        Map.of(TYPE, insecure ? "insecure" : "secure", "migration_network", "");
    encryption.forEach((option, usual) -> {
      if (insecure && call.differs(option, usual)) {
        throw ApiException.parameter(
            option,
            Message.of(
                "migration.insecure-under-ha",
                "{reason}, which disable encryption: omit this option.",
                reason));
      }
      call.ignore(option, usual, reason.text());
    });
    call.ignore("bwlimit", "0", reason.text());
    call.ignore("compressed", "0", reason.text());
    call.ignore("auto-converge", "1", reason.text());
    call.ignore(CONNTRACK, "1", reason.text());
    call.ignore("post-copy", "0", reason.text());
  }

  private MigrationOptions transferOptions(Call call, VmConfig config) {
    MigrationOptions options =
        MigrationOptions.of(
            call.integer("bwlimit", -1),
            call.optional("migration_network"),
            config.values(),
            datacenter.get());
    options.network().ifPresent(TransferNetworks::parse);
    return options
        .encrypted(call.optional(TYPE).map("secure"::equals).orElse(options.encrypted()))
        .withConnectionState(call.flag(CONNTRACK, true))
        .sending(call.flag("compressed", false), call.flag("auto-converge", true));
  }

  /** Estimates for the bandwidth limit, or else for typical network speeds. */
  private MigrationEstimate forecast(Call call) throws IOException, InterruptedException {
    VmId vmid = call.vmid();
    long limit =
        MigrationOptions.of(-1, Optional.empty(), configs.require(vmid).values(), datacenter.get())
            .bytesPerSecond();
    Map<Message, Long> speeds = new LinkedHashMap<>();
    if (limit > 0) {
      speeds.put(
          Message.of("migration.speed-limit", "the limit of {limit} KiB/s", limit / 1024), limit);
    } else {
      speeds.put(Message.of("migration.link-speed", "{speed} Gbit/s", 1), GIGABIT);
      speeds.put(Message.of("migration.link-speed", "{speed} Gbit/s", 10), 10 * GIGABIT);
    }
    MigrationForecast forecast = liveMigration.forecast(vmid);
    List<MigrationTime> times = new ArrayList<>();
    speeds.forEach((speed, bytes) -> times.add(new MigrationTime(speed, forecast.seconds(bytes))));
    return new MigrationEstimate(forecast.memoryBytes(), forecast.dirtiedBytes(), times);
  }

  private VmMigrationTargets preconditions(Call call) throws IOException {
    VmId vmid = call.vmid();
    VmConfig config = configs.require(vmid);
    MigrationPreconditions conditions = migrationConditions;
    boolean running = driver.running(vmid);
    MigrationOptions options =
        MigrationOptions.of(-1, Optional.empty(), config.values(), datacenter.get());
    GuestMigrateMethods.Forecast forecast =
        node -> conditions.forecast(vmid, config, node, running, options);
    return VmMigrationTargets.of(
        shared().targets(call, running, forecast),
        conditions.localDrives(config),
        conditions.localDevices(config));
  }

  record UnmetRequirements(List<Message> missing) {}
}
