package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.quorate.api.Verb;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Writing to disks, and adding, changing and removing them. A guest always keeps scsi0. */
final class DiskOperations {
  private static final int MAX_GROWTH_MIB = 2;

  private DiskOperations() {}

  static Optional<Plan> write(Context c) {
    return c.hasDisk()
        ? write(c, c.command().disk(), c.randomWrite(c.command().disk())).planned()
        : Optional.empty();
  }

  static Plan write(Context c, String key, Content.Write write) {
    String node = c.guest().node;
    Volume volume = c.file().disks().get(key);
    Plan plan;
    if (c.isRunningContainer()) {
      plan =
          new Plan(
              node,
              "# in CT %d: %s to %s".formatted(c.vmid(), write, key),
              () ->
                  c.cluster()
                      .container(node, c.vmid())
                      .orElseThrow()
                      .write(c.cluster(), c.file(), key, write));
    } else if (c.guest().running) {
      plan =
          new Plan(
              node,
              "qm monitor %d 'qemu-io -d %s \"%s\"'".formatted(c.vmid(), key, write),
              () -> c.cluster().qemu(node, c.vmid()).orElseThrow().write(key, write));
    } else {
      // Stands for start, write and stop. The command takes the guest's lock as a start does,
      // which is when a replica becomes the guest's own disks.
      Plan lock = c.qm("set", Verb.PUT, "/config", options("description", "written"));
      plan =
          new Plan(
              node,
              "qemu-io -c '%s' $(pvesm path %s)".formatted(write, volume),
              () -> {
                lock.action.run();
                c.cluster().pool(node, volume.storage()).write(volume.name(), write);
              });
    }
    return plan.effect(c.change(guest -> guest.write(key, write)))
        .variant(c.guest().running ? "live" : "stopped")
        .mustSucceedIf(true);
  }

  static Optional<Plan> add(Context c) {
    String key = c.command().disk();
    if (!c.isRegular() || c.hasDisk()) {
      return Optional.empty();
    }
    return c.qm("set", Verb.POST, "/config", options(key, c.newDisk(key)))
        .onAttempt(c.invalidateReplicas())
        .effect(model -> model.guests.get(c.vmid()).disks.put(key, model.newDisk(Content.zeros(1))))
        .creates(List.of(key))
        .variant(c.guest().running ? "live" : "stopped")
        .writesTo(c.pool(c.guest().node))
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> resize(Context c) {
    String key = c.command().disk();
    if (!c.hasDisk()
        || c.isRunningContainer() // growing a mounted ext4 needs CAP_SYS_RESOURCE
        || c.file().disks().get(key).name().endsWith(".subvol")
        || c.guest().disks.get(key).content().size()
            >= (c.newDiskMib(key) + MAX_GROWTH_MIB) * Content.BLOCKS_PER_MIB) {
      return Optional.empty();
    }
    return c.qm("disk resize", Verb.PUT, "/resize", options("disk", key, "size", "+1M"))
        .onAttempt(c.invalidateReplicas())
        .effect(
            c.change(guest ->
                guest.disks.compute(
                    key, (same, disk) -> new Model.Disk(disk.id(), disk.content().grownBy(1)))))
        .mustSucceedIf(c.file().snapshots().isEmpty())
        .planned();
  }

  static Optional<Plan> move(Context c) {
    String key = c.command().disk();
    if (!c.hasDisk() || c.isRunningContainer()) {
      return Optional.empty();
    }
    Volume from = c.file().disks().get(key);
    Storage to = c.command().storage();
    if (from.storage() == to && from.name().endsWith(".qcow2") == c.format().equals("qcow2")) {
      return Optional.empty();
    }
    boolean delete = c.command().chance("delete", 65);
    Map<String, String> options =
        options("disk", key, "storage", to, "format", c.format(), "delete", delete);
    Plan plan =
        c.qm("disk move", Verb.POST, "/move_disk", options)
            .onAttempt(c.invalidateReplicas())
            .variant(c.guest().running ? "live" : "stopped")
            .writesTo(c.pool(c.guest().node))
            .mustSucceedIf(c.file().snapshots().isEmpty() && !c.file().isSet("protection"));
    // What a concurrent write leaves in the old volume depends on its timing.
    return delete
        ? plan.under(Fault.CONCURRENT_WRITE).planned()
        : plan.effect(c.change(guest -> guest.unused.add(guest.disks.get(key)))).planned();
  }

  static Optional<Plan> reassign(Context c) {
    String key = c.command().disk();
    int to = c.command().other();
    Model.Guest taker = c.model().guests.get(to);
    String targetKey = c.command().pick("target disk", Command.DISKS);
    if (!c.hasDisk()
        || key.equals("scsi0")
        || to == c.vmid()
        || taker == null
        || !taker.node.equals(c.guest().node)
        || c.seen().guests().get(to).container() != c.isContainer()
        || taker.running
        || c.guest().running
        || taker.disks.containsKey(targetKey)
        || c.seen().guests().get(to).isTemplate()) {
      return Optional.empty();
    }
    Map<String, String> options = options("disk", key, "target-vmid", to, "target-disk", targetKey);
    return c.qm("disk move", Verb.POST, "/move_disk", options)
        .onAttempt(c.invalidateReplicas())
        .onAttempt(
            model -> Optional.ofNullable(model.guests.get(to)).ifPresent(it -> it.replicas.clear()))
        .requires(model ->
            model.guests.containsKey(to) && !model.guests.get(to).disks.containsKey(targetKey))
        .effect(model -> {
          Model.Disk disk = model.guests.get(c.vmid()).disks.remove(key);
          model.guests.get(to).disks.put(targetKey, disk);
        })
        .planned();
  }

  static Optional<Plan> remove(Context c) {
    String key = c.command().disk();
    if (!c.hasDisk() || key.equals("scsi0") || c.isRunningContainer()) {
      return Optional.empty();
    }
    boolean free = !c.guest().running && !c.isContainer() && c.command().chance("free", 50);
    return c.qm("disk unlink", Verb.PUT, "/unlink", options("idlist", key, "force", free))
        .variant(c.guest().running ? "live" : "stopped")
        .onAttempt(c.invalidateReplicas())
        .effect(
            c.change(guest -> {
              Model.Disk disk = guest.disks.remove(key);
              if (!free && disk != null) {
                guest.unused.add(disk);
              }
            }))
        .mustBeRefusedIf(free && c.file().isSet("protection"))
        .planned();
  }

  /** The model's record of an unused volume; empty for one that a rescan or a fault added. */
  private static Optional<Model.Disk> unusedDisk(Context c, String key) {
    Optional<Content> content = c.seen().content(c.guest().node, c.file().unused().get(key));
    return c.guest().unused.stream()
        .filter(disk -> content.equals(Optional.of(disk.content())))
        .findFirst();
  }

  static Optional<Plan> attachUnused(Context c) {
    if (!c.isRegular() || c.hasDisk() || c.file().unused().isEmpty()) {
      return Optional.empty();
    }
    String key = c.command().disk();
    String unused = c.command().pick("unused", c.file().unused().keySet());
    return unusedDisk(c, unused)
        .map(disk ->
            c.qm("set", Verb.POST, "/config", options(key, c.file().values().get(unused)))
                .onAttempt(c.invalidateReplicas())
                .effect(
                    c.change(guest -> {
                      guest.unused.remove(disk);
                      guest.disks.put(key, disk);
                    })));
  }

  static Optional<Plan> freeUnused(Context c) {
    if (!c.isAvailable() || c.file().unused().isEmpty()) {
      return Optional.empty();
    }
    String key = c.command().pick("unused", c.file().unused().keySet());
    Optional<Content> content = c.seen().content(c.guest().node, c.file().unused().get(key));
    return c.qm("set", Verb.POST, "/config", options("delete", key))
        .onAttempt(c.invalidateReplicas())
        .effect(
            c.change(guest -> {
              unusedDisk(c, key).ifPresent(guest.unused::remove);
              guest.unreplicated.removeIf(data -> content.equals(Optional.of(data.content())));
            }))
        .mustBeRefusedIf(c.file().isSet("protection") && content.isPresent())
        .planned();
  }

  static Optional<Plan> rescan(Context c) {
    return c.isAvailable()
        ? c.qm("disk rescan --vmid", Verb.POST, "/quorate/rescan", options())
            .mustSucceedIf(true)
            .planned()
        : Optional.empty();
  }

  /** Frees a volume that a storage lists now and no configuration names. No guest may miss it. */
  static Optional<Plan> freeVolume(Context c) {
    List<Model.Located> unnamed = new ArrayList<>();
    for (Storage storage : List.of(Storage.TANK, Storage.POND, Storage.NAS, Storage.BOTH)) {
      for (String node :
          c.cluster().isLocal(storage) ? c.cluster().nodesOn() : List.of(c.command().node())) {
        Object rows = c.cluster().call(node, Verb.GET, content(node, storage), options());
        for (JsonNode row : JsonMapper.shared().valueToTree(rows)) {
          if (!row.path("content").asString().equals("backup")) {
            unnamed.add(new Model.Located(node, Volume.parse(row.path("volid").asString())));
          }
        }
      }
    }
    for (GuestFile file : Observation.guestsNow(c.cluster()).values()) {
      for (Volume named : file.named()) {
        Pool pool = c.cluster().pool(file.node(), named.storage());
        unnamed.removeIf(one ->
            one.volume().name().equals(named.name())
                && c.cluster().pool(one.node(), one.volume().storage()).equals(pool));
      }
    }
    if (unnamed.isEmpty()) {
      return Optional.empty();
    }
    Model.Located one = c.command().pick("volume", unnamed);
    String path =
        content(one.node(), one.volume().storage())
            + "/"
            + one.volume().toString().replace("/", "%2F");
    return c.call(
            one.node(),
            "pvesm free " + one.volume(),
            Verb.DELETE,
            path,
            options("force", c.command().chance("force", 50)))
        .planned();
  }

  private static String content(String node, Storage storage) {
    return "/nodes/" + node + "/storage/" + storage + "/content";
  }
}
