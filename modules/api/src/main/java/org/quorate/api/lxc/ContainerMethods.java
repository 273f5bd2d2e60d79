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
import org.quorate.api.disclosure.GuestView;
import org.quorate.api.guests.ConfigParameters;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.guests.PendingOption;
import org.quorate.api.guests.RemovalMethods;
import org.quorate.api.guests.RepeatedRights;
import org.quorate.api.guests.StatusRow;
import org.quorate.api.rights.TagRights;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.edit.ContainerChange;
import org.quorate.container.edit.ContainerRemoval;
import org.quorate.container.files.ContainerStore;
import org.quorate.container.launch.CpuSets;
import org.quorate.container.lifecycle.ContainerStatusReader;
import org.quorate.guest.ConfigChange;
import org.quorate.guest.MisplacedGuests;
import org.quorate.ha.manage.commands.HaGuestRules;
import org.quorate.ha.manage.commands.HaRequests;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.Progress;
import org.quorate.model.VmId;
import org.quorate.model.json.OptionValue;

/** Queries, changes and destroys containers. */
public final class ContainerMethods implements MethodSet {
  static final String PATH = "/vms/{vmid}";
  static final Permission AUDIT = Permission.on(PATH, "VM.Audit");

  private static final Permission SKIPLOCK = Permission.rootParameters("skiplock");

  private final ContainerChange changing;
  private final ContainerStore configs;
  private final CpuSets cpus;
  private final MisplacedGuests misplacedGuests;
  private final ContainerRemoval removal;
  private final ContainerStatusReader statuses;
  private final HaRequests ha;
  private final HaGuestRules haRules;
  private final GuestRegistrations registrations;

  ContainerMethods(
      ContainerChange changing,
      ContainerStore configs,
      CpuSets cpus,
      MisplacedGuests misplacedGuests,
      ContainerRemoval removal,
      ContainerStatusReader statuses,
      HaRequests ha,
      GuestRegistrations registrations) {
    this.changing = changing;
    this.configs = configs;
    this.cpus = cpus;
    this.misplacedGuests = misplacedGuests;
    this.removal = removal;
    this.statuses = statuses;
    this.ha = ha;
    this.haRules = new HaGuestRules(GuestType.CONTAINER, ha);
    this.registrations = registrations;
  }

  @Override
  public List<Method> methods() {
    List<Method> methods = new ArrayList<>(queries());
    methods.addAll(changes());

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
    statuses.all().forEach(status -> rows.add(ContainerRow.of(status)));
    misplacedGuests.find().forEach((vmid, owner) -> rows.add(ContainerRow.misplaced(vmid, owner)));
    return rows;
  }

  record ContainerStatusAnswer(@JsonUnwrapped ContainerRow container, StatusRow.HaManagement ha) {}

  private ContainerStatusAnswer current(Call call) throws IOException {
    VmId vmid = call.vmid();
    SortedMap<VmId, Optional<NodeName>> misplaced = misplacedGuests.find();
    return new ContainerStatusAnswer(
        misplaced.containsKey(vmid)
            ? ContainerRow.misplaced(vmid, misplaced.get(vmid))
            : ContainerRow.of(statuses.of(vmid)),
        new StatusRow.HaManagement(ha.managed(GuestType.CONTAINER.service(vmid))));
  }

  /** The host's CPUs of a container, as a list such as {@code 0-2,5}. */
  public record ContainerCpus(VmId vmid, String cpus) {}

  private List<ContainerCpus> cpuSets() throws IOException {
    List<ContainerCpus> rows = new ArrayList<>();
    cpus.assigned().forEach((vmid, cpus) -> rows.add(new ContainerCpus(vmid, CpuSets.list(cpus))));
    return rows;
  }

  private Map<String, OptionValue> config(Call call) throws IOException {
    ContainerConfig config = configs.require(call.vmid());
    return GuestView.options(
        call,
        call.optional("snapshot")
            .map(name -> ContainerParameters.snapshot(config, name))
            .orElseGet(() -> ContainerParameters.json(config, !call.flag("current", false))));
  }

  private List<PendingOption> pending(Call call) throws IOException {
    ContainerConfig config = configs.require(call.vmid());
    return ConfigParameters.pending(
        GuestView.options(call, ContainerParameters.json(config, false)),
        ContainerParameters.pending(config),
        (key, value) -> GuestView.option(call, key, ContainerParameters.json(key, value)));
  }

  private static ConfigChange wanted(Call call) {
    return ConfigParameters.change(call, ContainerParameters.given(call));
  }

  private Permission mayChangeOptions() {
    return Permission.guarded(
        OptionRights.TEXT,
        call -> {
          ContainerConfig present = configs.require(call.vmid());
          OptionRights.of(call, configs).requireChange(present, wanted(call));
          new TagRights(configs.root()).requireEdit(call, present.file());
        });
  }

  private @Nullable Object change(Call call) throws IOException, InterruptedException {
    changing.set(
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
    return new RemovalMethods(configs, haRules, registrations)
        .destroy(
            call,
            "vzdestroy",
            () -> removal.check(vmid, ignoreLock, force),
            (unreferenced, first, log) ->
                removal.destroy(vmid, unreferenced, ignoreLock, force, first, log));
  }
}
