package org.quorate.api.lxc;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.AllocationRights;
import org.quorate.api.guests.GuestTasks;
import org.quorate.api.guests.MigrationTargets;
import org.quorate.guest.lxc.driver.Containers;
import org.quorate.guest.lxc.migration.ContainerMigrationRequest;
import org.quorate.guest.migration.MigrationOptions;
import org.quorate.guest.migration.MigrationRequest;
import org.quorate.guest.migration.TargetStorages;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * Migrates a container; a running one is restarted. An HA-managed container is migrated by HA's own
 * call, which carries {@code ha=1}; other calls only send a request to HA.
 *
 * @param datacenter the text of datacenter.cfg
 */
record MigrateMethods(Containers containers, HaRequests ha, Supplier<String> datacenter)
    implements MethodSet {
  private static final String MIGRATE = ContainerParameters.CONTAINER + "/migrate";
  private static final String STORAGES = "target-storage";
  private static final Permission MAY = Permission.on(ContainerMethods.PATH, "VM.Migrate");

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.GET,
            MIGRATE,
            "Check the migration preconditions: list the possible target nodes, and the reasons why the other nodes are not possible.",
            Parameters.builder()
                .optional("target", Type.NODE, "Only check this target node")
                .build(),
            MAY,
            this::preconditions),
        new Method(
            Verb.POST,
            MIGRATE,
            "Migrate the container to another node.",
            ContainerParameters.forHa()
                .required("target", Type.NODE, "Target node")
                .optional(
                    "restart",
                    Type.BOOLEAN,
                    "Shut a running container down, and start it on the target node")
                .optional(
                    "timeout",
                    ContainerParameters.SECONDS,
                    "Time in seconds to wait for the shutdown before the container is stopped by force (default: 180)")
                .optional(
                    "online",
                    Type.BOOLEAN,
                    "A running container cannot be migrated live: use restart")
                .optional(
                    "bwlimit",
                    Type.integer(0, Integer.MAX_VALUE),
                    "Bandwidth limit in KiB/s; 0 means unlimited")
                .optional(
                    STORAGES,
                    Type.text(1024),
                    "Target storages for local volumes: a list of SOURCE:TARGET pairs, one storage ID for all volumes, or 1 to use the same storage IDs as on the source (default)")
                .build(),
            MAY.and(
                Permission.rootParameters("skiplock", "ha"),
                AllocationRights.targetStorages(STORAGES)),
            this::migrate));
  }

  private Object migrate(Call call) throws IOException {
    VmId vmid = call.vmid();
    NodeName target = new NodeName(call.string("target"));
    containers.config(vmid);
    MigrationRequest.HaRole role = haRole(call);
    MigrationOptions options =
        MigrationOptions.of(
                call.integer("bwlimit", -1), Optional.empty(), Map.of(), datacenter.get())
            .withLocalDisks(
                call.optional(STORAGES).map(TargetStorages::parse).orElse(TargetStorages.SAME));
    Duration timeout =
        call.optional("timeout")
            .map(Long::parseLong)
            .map(Duration::ofSeconds)
            .orElse(ContainerMigrationRequest.DEFAULT_TIMEOUT);
    ContainerMigrationRequest request =
        new ContainerMigrationRequest(
            vmid,
            target,
            role,
            call.flag("online", false),
            call.flag("restart", false),
            timeout,
            options,
            ContainerParameters.ignoreLock(call));
    containers.migration().check(request);
    if (role == MigrationRequest.HaRole.MANAGED) {
      return requestMigration(call, target);
    }
    return GuestTasks.start(
        call,
        "vzmigrate",
        log -> {
          if (role == MigrationRequest.HaRole.NONE) {
            ha.warning(target).ifPresent(log::warn);
          }
          containers.migration().migrate(request, log);
        });
  }

  private MigrationRequest.HaRole haRole(Call call) throws IOException {
    if (call.flag("ha", false)) {
      return MigrationRequest.HaRole.CALLER;
    }
    return ha.steered(GuestType.CONTAINER.service(call.vmid()))
        ? MigrationRequest.HaRole.MANAGED
        : MigrationRequest.HaRole.NONE;
  }

  private Object requestMigration(Call call, NodeName target) {
    String reason =
        "CT " + call.vmid() + " is migrated by the HA manager, with the settings in datacenter.cfg";
    if (call.differs(STORAGES, "1")) {
      throw ApiException.parameter(STORAGES, reason + ": omit this option.");
    }
    call.ignore("bwlimit", "0", reason);
    call.ignore("timeout", "", "HA uses the shutdown time of the option 'startup'");
    return GuestTasks.start(
        call,
        "hamigrate",
        log -> {
          new HaGuestRules(GuestType.CONTAINER, ha).requestMigration(call.vmid(), target, log);
        });
  }

  private Object preconditions(Call call) throws IOException {
    VmId vmid = call.vmid();
    containers.config(vmid);
    var conditions = containers.migrationConditions();
    MigrationTargets targets =
        MigrationTargets.of(
            conditions.allOthers(),
            call.optional("target"),
            node -> conditions.forecast(vmid, node, TargetStorages.SAME));
    Map<String, Object> answer = new TreeMap<>();
    answer.put("running", containers.driver().running(vmid) ? 1 : 0);
    answer.put("allowed-nodes", targets.allowed());
    answer.put("not-allowed-nodes", targets.refused());
    if (!targets.unknown().isEmpty()) {
      answer.put("unknown-nodes", targets.unknown());
    }
    return answer;
  }
}
