package org.quorate.api.lxc;

import static org.quorate.api.lxc.ContainerParameters.CONTAINER;
import static org.quorate.api.lxc.ContainerParameters.CONTAINERS;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.quorate.api.Answering;
import org.quorate.api.Call;
import org.quorate.api.ChangeScope;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.console.ConsoleTickets;
import org.quorate.api.guests.BandwidthLimit;
import org.quorate.api.guests.CloneMethods;
import org.quorate.api.guests.ConfigParameters;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.guests.GuestStarter;
import org.quorate.api.guests.PendingOption;
import org.quorate.api.guests.RemovalMethods;
import org.quorate.api.guests.RepeatedRights;
import org.quorate.api.guests.SnapshotMethods;
import org.quorate.api.guests.StatusRow;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.driver.Containers;
import org.quorate.guest.lxc.launch.CpuSets;
import org.quorate.guest.vm.Guests;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.json.OptionValue;

/**
 * All methods below {@code /nodes/{node}/lxc}. This class queries, changes and destroys containers.
 */
public final class ContainerMethods implements MethodSet {
  static final String PATH = "/vms/{vmid}";
  static final Permission AUDIT = Permission.on(PATH, "VM.Audit");

  private static final Permission SKIPLOCK = Permission.rootParameters("skiplock");

  private final Containers containers;
  private final HaRequests ha;
  private final HaGuestRules haRules;
  private final GuestRegistrations registrations;
  private final List<MethodSet> parts;

  /**
   * @param datacenter the text of datacenter.cfg; empty if there is none
   */
  public ContainerMethods(
      Guests guests,
      HaRequests ha,
      Supplier<String> datacenter,
      GuestRegistrations registrations,
      ConsoleTickets consoles) {
    this.containers = guests.containers();
    this.ha = ha;
    this.haRules = new HaGuestRules(GuestType.CONTAINER, ha);
    this.registrations = registrations;
    BandwidthLimit speed = new BandwidthLimit(guests, datacenter);
    parts =
        List.of(
            new CreationMethods(containers, haRules, registrations, speed),
            new PowerMethods(containers, haRules),
            new VolumeMethods(containers, speed),
            new SnapshotMethods<>(
                containers.driver(),
                containers.configs(),
                containers.snapshots(),
                GuestStarter.of(containers, haRules),
                haRules,
                guests.replication(),
                new RollbackRights(containers).rollback(),
                ContainerParameters::snapshot),
            new CloneMethods<>(
                containers.configs(),
                containers.clones(),
                containers.templates(),
                containers.snapshots(),
                guests.migrationConditions(),
                new CreationRights(containers, registrations).copy(),
                registrations,
                speed),
            new MigrateMethods(containers, ha, datacenter),
            new AccessMethods(containers, consoles));
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>(queries());
    methods.addAll(changes());
    parts.forEach(part -> methods.addAll(part.methods()));
    return methods;
  }

  private List<Method> queries() {
    return List.of(
        new Method(
            Verb.GET,
            CONTAINERS,
            "List the node's containers.",
            Parameters.none(),
            Permission.rows(PATH, "VM.Audit"),
            Answering.withList(ContainerRow.class, call -> list())),
        new Method(
            Verb.GET,
            CONTAINER + "/status/current",
            "Get the container's status.",
            Parameters.none(),
            AUDIT,
            Answering.with(ContainerStatusAnswer.class, this::current)),
        new Method(
            Verb.GET,
            CONTAINER + "/config",
            "Get the container's configuration, with pending changes applied.",
            Parameters.builder()
                .optional(
                    "current", Type.BOOLEAN, "Return the current values, without pending changes")
                .optional(
                    "snapshot",
                    ContainerParameters.SNAPSHOT,
                    "Return the configuration of this snapshot")
                .build(),
            AUDIT,
            Answering.with(ConfigParameters.OPTIONS, this::config)),
        new Method(
            Verb.GET,
            CONTAINER + "/pending",
            "Get the container's configuration with current and pending values listed separately.",
            Parameters.none(),
            AUDIT,
            Answering.withList(PendingOption.class, this::pending)),
        new Method(
            Verb.GET,
            "/nodes/{node}/quorate/container-cpusets",
            "List the host's CPUs that each running container uses.",
            Parameters.none(),
            Permission.rows(PATH, "VM.Audit"),
            Answering.withList(ContainerCpus.class, call -> cpuSets())));
  }

  private List<Method> changes() {
    return List.of(
        new Method(
                Verb.PUT,
                CONTAINER + "/config",
                "Update the container's configuration.",
                ContainerParameters.declare(
                        ContainerParameters.skiplock(
                            ContainerParameters.digest(Parameters.builder())))
                    .optional("delete", Type.LIST, "Settings to delete")
                    .optional("revert", Type.LIST, "Pending changes to revert")
                    .build(),
                Permission.anyOn(
                        PATH,
                        "VM.Config.Disk",
                        "VM.Config.CPU",
                        "VM.Config.Memory",
                        "VM.Config.Network",
                        "VM.Config.Options")
                    .and(SKIPLOCK, mayChangeOptions()),
                this::change)
            .waitingFor(
                Method.Wait.VOLUMES,
                given -> given.keySet().stream().anyMatch(key -> key.matches("mp[0-9]+")))
            .changing(ChangeScope.CONTAINER)
            .growing(Method.Growth.WHEN_SETTING),
        new Method(
                Verb.DELETE,
                CONTAINER,
                "Destroy the container and its volumes.",
                ContainerParameters.skiplock(Parameters.builder())
                    .optional("force", Type.BOOLEAN, "Stop the container if it is running")
                    .optional(
                        "destroy-unreferenced-disks",
                        Type.BOOLEAN,
                        "Also destroy the container's volumes that its configuration does not reference")
                    .optional(
                        "purge",
                        Type.BOOLEAN,
                        "Also remove the container from HA and from backup and replication jobs")
                    .build(),
                Permission.on(PATH, "VM.Allocate").and(SKIPLOCK),
                this::destroy)
            .changing(ChangeScope.GUEST_REMOVAL));
  }

  private List<ContainerRow> list() throws IOException {
    List<ContainerRow> rows = new ArrayList<>();
    containers.status().all().forEach(status -> rows.add(ContainerRow.of(status)));
    containers
        .misplaced()
        .find()
        .forEach((vmid, owner) -> rows.add(ContainerRow.misplaced(vmid, owner)));
    return rows;
  }

  record ContainerStatusAnswer(@JsonUnwrapped ContainerRow container, StatusRow.HaManagement ha) {}

  private ContainerStatusAnswer current(Call call) throws IOException {
    VmId vmid = call.vmid();
    SortedMap<VmId, Optional<NodeName>> misplaced = containers.misplaced().find();
    return new ContainerStatusAnswer(
        misplaced.containsKey(vmid)
            ? ContainerRow.misplaced(vmid, misplaced.get(vmid))
            : ContainerRow.of(containers.status().of(vmid)),
        new StatusRow.HaManagement(ha.managed(GuestType.CONTAINER.service(vmid))));
  }

  /** The host's CPUs of a container, as a list such as {@code 0-2,5}. */
  public record ContainerCpus(VmId vmid, String cpus) {}

  private List<ContainerCpus> cpuSets() throws IOException {
    List<ContainerCpus> rows = new ArrayList<>();
    containers
        .cpuSets()
        .assigned()
        .forEach((vmid, cpus) -> rows.add(new ContainerCpus(vmid, CpuSets.list(cpus))));
    return rows;
  }

  private Map<String, OptionValue> config(Call call) throws IOException {
    ContainerConfig config = containers.config(call.vmid());
    return call.optional("snapshot")
        .map(name -> ContainerParameters.snapshot(config, name))
        .orElseGet(() -> ContainerParameters.json(config, !call.flag("current", false)));
  }

  private List<PendingOption> pending(Call call) throws IOException {
    ContainerConfig config = containers.config(call.vmid());
    return ConfigParameters.pending(
        ContainerParameters.json(config, false),
        ContainerParameters.pending(config),
        ContainerParameters::json);
  }

  private static ConfigChange wanted(Call call) {
    return ConfigParameters.change(call, ContainerParameters.given(call));
  }

  private Permission mayChangeOptions() {
    return Permission.guarded(
        OptionRights.TEXT,
        call -> OptionRights.of(call).requireChange(containers.config(call.vmid()), wanted(call)));
  }

  private @Nullable Object change(Call call) throws IOException, InterruptedException {
    containers
        .changes()
        .set(
            call.vmid(),
            wanted(call),
            () -> RepeatedRights.require(call, mayChangeOptions()),
            Progress.SILENT);
    return null;
  }

  private Object destroy(Call call) throws IOException, InterruptedException {
    VmId vmid = call.vmid();
    boolean ignoreLock = ContainerParameters.ignoreLock(call);
    boolean force = call.flag("force", false);
    return new RemovalMethods(containers.configs(), haRules, registrations)
        .destroy(
            call,
            "vzdestroy",
            () -> containers.removal().check(vmid, ignoreLock, force),
            (unreferenced, first, log) ->
                containers.removal().destroy(vmid, unreferenced, ignoreLock, force, first, log));
  }
}
