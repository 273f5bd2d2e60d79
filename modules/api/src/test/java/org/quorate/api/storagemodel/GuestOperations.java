package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.api.Verb;

/** Creating, starting, stopping, migrating and destroying guests. */
final class GuestOperations {
  /** Options that are left out of the printed commands. */
  static final Set<String> BOILERPLATE =
      Set.of(
          "vmid",
          "memory",
          "vga",
          "tablet",
          "kvm",
          "scsihw",
          "args",
          "archive",
          "ostemplate",
          "ostype");

  private GuestOperations() {}

  static Optional<Plan> create(Context c) {
    String node = c.command().node();
    if (c.guest() != null || !c.cluster().isOn(node)) {
      return Optional.empty();
    }
    Map<String, String> options =
        options("vmid", c.vmid(), "memory", 16, "vga", "none", "tablet", false, "kvm", false);
    options.put("scsihw", "virtio-scsi-pci");
    options.put("args", "-bios " + c.cluster().firmware());
    Map<String, Model.Disk> disks = new TreeMap<>();
    for (String key : Command.DISKS.subList(0, c.command().chance("two disks", 40) ? 2 : 1)) {
      options.put(key, c.newDisk(key));
      disks.put(key, new Model.Disk(0, Content.zeros(c.newDiskMib(key))));
    }
    if (c.command().chance("cloud-init", 12)) {
      options.put("ide2", c.command().storage() + ":cloudinit");
    }
    if (c.isContainer()) {
      options.keySet().retainAll(disks.keySet());
    }
    boolean pooled = c.cluster().hasTenants() && c.command().chance("pool", 30);
    if (pooled) {
      options.put("pool", Tenant.POOL);
    }
    Plan plan;
    if (c.isContainer()) {
      plan = ContainerCalls.create(c, node, options).variant("container");
    } else {
      plan = c.call(node, "qm create " + c.vmid(), Verb.POST, "/nodes/" + node + "/qemu", options);
    }
    return plan.effect(model -> model.create(c.vmid(), node, disks))
        .effect(pooled ? model -> model.owners.grant(c.vmid(), Tenant.MEMBER) : _ -> {})
        .requires(model -> !model.guests.containsKey(c.vmid()))
        .creates(disks.keySet())
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> start(Context c) {
    if (!c.isAvailable() || c.guest().running) {
      return Optional.empty();
    }
    if (c.file().isTemplate() && c.command().chance("pointless", 75)) {
      return Optional.empty();
    }
    return c.qm("start", Verb.POST, "/status/start", options())
        .effect(c.change(guest -> guest.running = true))
        .effect(c.change(guest -> guest.awaitingTakeover.clear()))
        .mustBeRefusedIf(c.file().isTemplate())
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> stop(Context c) {
    if (!c.isAvailable() || !c.guest().running) {
      return Optional.empty();
    }
    return c.qm("stop", Verb.POST, "/status/stop", options())
        .effect(c.change(guest -> guest.running = false))
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> destroy(Context c) {
    if (!c.isAvailable() || c.guest().running) {
      return Optional.empty();
    }
    boolean purge = c.command().chance("purge", 70);
    boolean unreferenced = c.command().chance("unreferenced", 30);
    Plan plan =
        c.qm(
            "destroy",
            Verb.DELETE,
            "",
            options("purge", purge, "destroy-unreferenced-disks", unreferenced));
    return plan.effect(model -> model.guests.remove(c.vmid()))
        .effect(model -> model.owners.revoke(c.vmid()))
        .requires(c.is(guest -> !guest.running))
        .onAttempt(c.invalidateReplicas())
        .mustBeRefusedIf(c.file().isSet("protection"))
        .mustSucceedIf(!c.file().isTemplate())
        .under(Fault.UNREACHABLE_PEER)
        .repeatIf(seen -> seen.guests().containsKey(c.vmid()))
        .planned();
  }

  static Optional<Plan> migrate(Context c) {
    boolean toReplica =
        c.isAvailable() && !c.guest().replicas.isEmpty() && c.command().chance("to replica", 50);
    return migrate(
        c, toReplica ? c.command().pick("replica", c.guest().replicas) : c.command().node());
  }

  static Optional<Plan> migrate(Context c, String target) {
    if (!c.isAvailable() || target.equals(c.guest().node) || !c.cluster().isOn(target)) {
      return Optional.empty();
    }
    String source = c.guest().node;
    boolean live = c.guest().running;
    boolean local = !c.seen().localDisks(c.file()).isEmpty();
    boolean toReplica = c.guest().replicas.contains(target) && local;
    boolean copy = !toReplica || c.command().chance("with-local-disks", 50);
    boolean remap = copy && c.command().chance("targetstorage", 15);
    Map<String, String> options =
        live ? options(c.isContainer() ? "restart" : "online", true) : options();
    if (live && copy && !c.isContainer()) {
      options.put("with-local-disks", "1");
    }
    if (remap) {
      options.put("targetstorage", c.command().storage().toString());
    }
    boolean plain =
        !remap
            && !c.file().isTemplate()
            && !c.file().isLinkedClone()
            && !c.file().uses(Storage.BOTH)
            && c.file().unused().isEmpty()
            && c.guest().snapshots.values().stream().allMatch(Model.Snapshot::mayBeLost);
    boolean replicated = c.seen().localDisks(c.file()).equals(c.seen().replicatedDisks(c.file()));
    boolean firstVisit = !c.seen().hasJob(c.vmid()) && c.model().leftBehind.isEmpty();
    options.put("target", target);
    Plan plan = c.qm("migrate", Verb.POST, "/migrate", options);
    Storage written = remap ? c.command().storage() : c.file().disks().get("scsi0").storage();
    return plan.onAttempt(c.invalidateReplicas())
        .effect(
            c.change(guest -> {
              guest.node = target;
              guest.tampered.remove(target);
              if (!live) {
                guest.awaitingTakeover.addAll(c.seen().localVolumes(target, c.vmid()));
              }
              if (toReplica && !remap) {
                guest.replicas.add(source);
              }
            }))
        .mustSucceedIf(plain && (toReplica && replicated || firstVisit))
        .variant((live ? "live" : "stopped") + (toReplica ? "-replica" : local ? "-local" : ""))
        .writesTo(c.cluster().pool(target, written))
        .under(Fault.KILLED_PEER, Fault.UNREACHABLE_PEER, Fault.CONCURRENT_WRITE)
        .planned();
  }

  static Optional<Plan> protect(Context c) {
    if (!c.isAvailable()) {
      return Optional.empty();
    }
    boolean on = !c.file().isSet("protection");
    if (on && c.command().chance("rare", 50)) {
      return Optional.empty();
    }
    Plan plan = c.qm("set", Verb.PUT, "/config", options("protection", on));
    return respelled(c, plan, "protection").mustSucceedIf(true).planned();
  }

  static Optional<Plan> template(Context c) {
    if (!c.isRegular() || c.guest().running) {
      return Optional.empty();
    }
    Plan plan =
        c.qm("template", Verb.POST, "/template", options()).requires(c.is(guest -> !guest.running));
    return respelled(c, plan, "template").onAttempt(c.invalidateReplicas()).planned();
  }

  /** Sometimes rewrites the flag as {@code yes} afterwards, as a hand-edited file may have it. */
  private static Plan respelled(Context c, Plan plan, String flag) {
    if (!c.command().chance("yes", 30)) {
      return plan;
    }
    Path file = c.cluster().guestFile(plan.node, c.vmid(), c.isContainer());
    return new Plan(
        plan.node,
        "%s; sed -i 's/%s: 1/%s: yes/' %d.conf".formatted(plan.text, flag, flag, c.vmid()),
        () -> {
          plan.action.run();
          Files.writeString(file, Files.readString(file).replace(flag + ": 1", flag + ": yes"));
        });
  }
}
