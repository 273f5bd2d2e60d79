package org.quorate.api.guests;

import com.fasterxml.jackson.annotation.JsonProperty;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.quorate.access.pool.PoolPlacement;
import org.quorate.api.Answering;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.guest.ConfigStore;
import org.quorate.guest.clone.GuestClones;
import org.quorate.guest.clone.GuestTemplates;
import org.quorate.guest.config.EditableConfig;
import org.quorate.guest.snapshot.GuestSnapshots;
import org.quorate.migration.check.MigrationPreconditions;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;
import org.quorate.operations.tasks.TaskBody;
import org.quorate.storage.DiskFormat;
import org.quorate.vm.config.VmConfig;

/**
 * The methods for the clones and templates of one type of guest, and {@code …/feature}, which
 * clients check before they offer a snapshot or a clone.
 *
 * @param conditions knows the other online nodes, and which of them can run a VM
 */
public record CloneMethods<C extends EditableConfig<C>>(
    ConfigStore<C> configs,
    GuestClones<C> clones,
    GuestTemplates<C> templates,
    GuestSnapshots<C> snapshots,
    MigrationPreconditions conditions,
    Permission mayClone,
    GuestRegistrations registrations,
    BandwidthLimit speed)
    implements MethodSet {
  private static final String SNAPSHOT = "snapname";
  private static final Type VM_NAME = Type.matching("[A-Za-z0-9]([A-Za-z0-9.-]{0,61}[A-Za-z0-9])?");

  @Override
  public List<Method> methods() {
    String path = "/nodes/{node}/" + configs.type().apiName() + "/{vmid}";
    String guest = isVm() ? "VM" : "container";
    String disks = isVm() ? "disks" : "volumes";
    return List.of(
        new Method(
                Verb.POST,
                path + "/clone",
                "Clone a " + guest + ". A template gets a linked clone by default.",
                cloneParameters(guest, disks),
                mayClone,
                this::copy)
            .growing(Method.Growth.ALWAYS),
        new Method(
                Verb.POST,
                path + "/template",
                "Convert the " + guest + " to a template, which can be cloned but not started.",
                isVm()
                    ? Parameters.builder()
                        .notHere(
                            Message.of(
                                "unsupported.template-disk",
                                "all disks of the VM are converted together"),
                            "disk")
                        .build()
                    : Parameters.none(),
                Permission.on("/vms/{vmid}", "VM.Allocate"),
                this::template)
            .waitingFor(isVm() ? Method.Wait.NOTHING : Method.Wait.VOLUMES),
        new Method(
            Verb.GET,
            path + "/feature",
            "Check whether the %s's %s support snapshots, linked clones or full clones%s."
                .formatted(guest, disks, isVm() ? ", and on which nodes" : ""),
            Parameters.builder()
                .required("feature", Type.oneOf("snapshot", "clone", "copy"), "Feature to check")
                .optional(SNAPSHOT, Type.text(40), "Snapshot name")
                .build(),
            Permission.on("/vms/{vmid}", "VM.Audit"),
            Answering.with(FeatureSupport.class, this::feature)));
  }

  private Parameters cloneParameters(String guest, String disks) {
    Parameters.Builder to =
        BandwidthLimit.declare(PoolParameters.declare(Parameters.builder(), guest))
            .required("newid", Type.VMID, isVm() ? "VMID of the clone" : "ID of the clone");
    to =
        isVm()
            ? to.optional("name", VM_NAME, "Name of the clone")
            : to.optional("hostname", Type.text(1, 255), "Host name of the clone");
    Type storage = isVm() ? Type.text(100) : Type.STORAGE;
    to =
        to.optional("description", Type.text(8192), "Description of the clone")
            .optional(SNAPSHOT, Type.text(40), "Snapshot to clone from")
            .optional("storage", storage, "Target storage for a full clone");
    if (isVm()) {
      to = to.optional("format", Type.oneOf("raw", "qcow2"), "Disk format for a full clone");
    }
    return to.optional("target", Type.NODE, "Target node; must have access to the clone's " + disks)
        .optional(
            "full",
            Type.BOOLEAN,
            "Make a full clone of a template; clones of other " + guest + "s are always full")
        .build();
  }

  private Object copy(Call call) throws IOException {
    VmId vmid = call.vmid();
    GuestClones.Request request =
        new GuestClones.Request(
            VmId.parse(call.string("newid")),
            call.optional(isVm() ? "name" : "hostname"),
            call.optional("description"),
            call.optional(SNAPSHOT),
            call.optional("storage").map(StorageId::new),
            call.optional("format").map(DiskFormat::parse),
            call.flag("full", false),
            call.optional("target").map(NodeName::new).filter(node -> !node.equals(call.node())));
    request.target().ifPresent(this::requireMember);
    requireLinkable(call);
    C source = clones.check(vmid, request);
    long limit = speed.of(call, "clone", clones.involvedStorages(source, request));
    PoolPlacement pool = PoolParameters.read(call, registrations.pools(), request.vmid(), true);
    registrations.vacate(request.vmid());
    return GuestTasks.start(
        call,
        isVm() ? "qmclone" : "vzclone",
        log ->
            clones.clone(
                vmid,
                request,
                limit,
                () -> RepeatedRights.require(call, mayClone),
                registrations.placement(pool, call.user()),
                log));
  }

  private void requireMember(NodeName node) {
    if (!conditions.others().contains(node)) {
      throw ApiException.parameter(
          "target",
          Message.of(
              "guest-request.target-offline",
              "Node '{node}' is not online: see 'pvecm status'.",
              node));
    }
  }

  /** A requested linked clone must use its template's storage and current state. */
  private void requireLinkable(Call call) throws IOException {
    if (!call.flag("full", true) && configs.require(call.vmid()).isTemplate()) {
      for (String key : List.of("storage", "format", SNAPSHOT)) {
        if (call.optional(key).isPresent()) {
          throw ApiException.parameter(
              key,
              Message.of(
                  "guest-request.full-clone-only",
                  "Not allowed for a linked clone: use --full 1."));
        }
      }
    }
  }

  /** For a container, this method returns no task ID: clients go on when it has answered. */
  private @Nullable Object template(Call call) throws IOException, InterruptedException {
    TaskBody convert = log -> templates.convert(call.vmid(), log);
    if (isVm()) {
      configs.require(call.vmid());
      return GuestTasks.start(call, "qmtemplate", convert);
    }
    templates.check(call.vmid());
    GuestTasks.await(
        call, "vztemplate", Message.of("guest-request.conversion", "the conversion"), convert);
    return null;
  }

  private FeatureSupport feature(Call call) throws IOException {
    C config = configs.require(call.vmid());
    boolean has =
        switch (call.string("feature")) {
          case "snapshot" -> snapshots.areSupported(call.vmid());
          case "clone" -> clones.canLink(config, call.optional(SNAPSHOT));
          default -> clones.canCopy(config);
        };
    if (!(config instanceof VmConfig vm)) {
      return new FeatureSupport(has, null);
    }
    List<String> nodes = new ArrayList<>();
    if (has) {
      nodes.add(call.node().value());
      for (NodeName other : conditions.others()) {
        if (conditions.obstacles(call.vmid(), vm, other).isEmpty()) {
          nodes.add(other.value());
        }
      }
    }
    return new FeatureSupport(has, nodes);
  }

  private boolean isVm() {
    return configs.type() == GuestType.VM;
  }

  /** The nodes are listed only for a VM. */
  record FeatureSupport(
      @JsonProperty("hasFeature") boolean hasFeature, @Nullable List<String> nodes) {}
}
