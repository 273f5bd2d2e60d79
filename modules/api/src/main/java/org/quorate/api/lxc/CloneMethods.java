package org.quorate.api.lxc;

import static org.quorate.api.lxc.ContainerParameters.CONTAINER;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.quorate.access.pool.PoolPlacement;
import org.quorate.api.ApiException;
import org.quorate.api.Call;
import org.quorate.api.Method;
import org.quorate.api.MethodSet;
import org.quorate.api.Parameters;
import org.quorate.api.Permission;
import org.quorate.api.Type;
import org.quorate.api.Verb;
import org.quorate.api.guests.BandwidthLimit;
import org.quorate.api.guests.GuestRegistrations;
import org.quorate.api.guests.GuestTasks;
import org.quorate.api.guests.PoolParameters;
import org.quorate.guest.lxc.clone.ContainerClones;
import org.quorate.guest.lxc.config.ContainerConfig;
import org.quorate.guest.lxc.driver.Containers;
import org.quorate.model.GuestType;
import org.quorate.model.NodeName;
import org.quorate.model.StorageId;
import org.quorate.model.VmId;

/** The methods for clones and templates. */
record CloneMethods(
    Containers containers,
    Predicate<NodeName> isOnline,
    GuestRegistrations registrations,
    BandwidthLimit speed)
    implements MethodSet {
  private static final String SNAPSHOT = "snapname";

  @Override
  public List<Method> methods() {
    return List.of(
        new Method(
            Verb.POST,
            CONTAINER + "/clone",
            "Clone a container. A template gets a linked clone by default.",
            BandwidthLimit.declare(PoolParameters.declare(Parameters.builder(), "container"))
                .required("newid", Type.VMID, "ID of the clone")
                .optional("hostname", Type.text(1, 255), "Host name of the clone")
                .optional("description", ContainerParameters.NOTES, "Description of the clone")
                .optional(SNAPSHOT, ContainerParameters.SNAPSHOT, "Snapshot to clone from")
                .optional("storage", Type.STORAGE, "Target storage for a full clone")
                .optional(
                    "target", Type.NODE, "Target node; must have access to the clone's volumes")
                .optional(
                    "full",
                    Type.BOOLEAN,
                    "Make a full clone of a template; clones of other containers are always full")
                .build(),
            new CreationRights(containers, registrations).copy(),
            this::copy),
        new Method(
            Verb.POST,
            CONTAINER + "/template",
            "Convert the container to a template, which can be cloned but not started.",
            Parameters.none(),
            Permission.on(ContainerMethods.PATH, "VM.Allocate"),
            this::template),
        new Method(
            Verb.GET,
            CONTAINER + "/feature",
            "Check whether the container's volumes support snapshots, linked clones or full clones.",
            Parameters.builder()
                .required("feature", Type.oneOf("snapshot", "clone", "copy"), "Feature to check")
                .optional(SNAPSHOT, ContainerParameters.SNAPSHOT, "Snapshot name")
                .build(),
            ContainerMethods.AUDIT,
            this::feature));
  }

  private Object copy(Call call) throws IOException {
    VmId vmid = call.vmid();
    ContainerClones.Request unlimited = request(call, 0);
    requireMember(unlimited.target());
    requireLinkable(call);
    ContainerConfig copied = containers.clones().check(vmid, unlimited);
    ContainerClones.Request request =
        request(call, speed.of(call, "clone", ContainerClones.involvedStorages(copied, unlimited)));
    PoolPlacement pool =
        PoolParameters.read(call, registrations.pools(), VmId.parse(call.string("newid")), true);
    Consumer<ContainerConfig> rights =
        OptionRights.underLock(call, source -> CreationRights.requireClone(call, source));
    return GuestTasks.start(
        call,
        "vzclone",
        log -> {
          containers.clones().clone(vmid, request, rights, log);
          registrations.add(GuestType.CONTAINER, pool, log);
        });
  }

  private static ContainerClones.Request request(Call call, long bytesPerSecond) {
    return new ContainerClones.Request(
        VmId.parse(call.string("newid")),
        call.optional("hostname"),
        call.optional("description"),
        call.optional(SNAPSHOT),
        call.optional("storage").map(StorageId::new),
        call.flag("full", false),
        call.optional("target").map(NodeName::new).filter(node -> !node.equals(call.node())),
        bytesPerSecond);
  }

  private void requireMember(Optional<NodeName> target) {
    if (target.isPresent() && !isOnline.test(target.get())) {
      throw ApiException.parameter(
          "target", "Node '" + target.get() + "' is not online: see 'pvecm status'.");
    }
  }

  /** A requested linked clone must use its template's storage and current state. */
  private void requireLinkable(Call call) throws IOException {
    if (!call.flag("full", true) && containers.config(call.vmid()).isTemplate()) {
      for (String key : List.of("storage", SNAPSHOT)) {
        if (call.optional(key).isPresent()) {
          throw ApiException.parameter(key, "Not allowed for a linked clone: use --full 1.");
        }
      }
    }
  }

  /** Unlike that of a VM, this method returns no task ID: clients go on when it has answered. */
  private @Nullable Object template(Call call) throws IOException, InterruptedException {
    containers.templates().check(call.vmid());
    GuestTasks.await(
        call,
        "vztemplate",
        "the conversion",
        log -> containers.templates().convert(call.vmid(), log));
    return null;
  }

  private Object feature(Call call) throws IOException {
    ContainerConfig config = containers.config(call.vmid());
    boolean has =
        switch (call.string("feature")) {
          case "snapshot" -> containers.snapshots().areSupported(call.vmid());
          case "clone" -> ContainerClones.canLink(config, call.optional(SNAPSHOT));
          default -> ContainerClones.canCopy(config);
        };
    return Map.of("hasFeature", has ? 1 : 0);
  }
}
