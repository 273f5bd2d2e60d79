package org.quorate.api.storagemodel;

import static org.quorate.api.storagemodel.Context.options;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.quorate.api.Verb;

/** Permissions, and the backups with retention that outlive their guests. */
final class TenantOperations {
  private TenantOperations() {}

  /** A permission on a free VMID is legal, and is meant for its next guest. */
  static Optional<Plan> grant(Context c) {
    Tenant user =
        c.command().asks("anna") ? Tenant.ANNA : c.command().pick("user", List.of(Tenant.values()));
    if (c.guest() == null
        || c.model().owners.grants.containsKey(new Owners.Grant(c.vmid(), user))) {
      return Optional.empty();
    }
    String node = c.command().node();
    Plan plan =
        user == Tenant.MEMBER
            ? c.call(
                node,
                "pveum pool modify",
                Verb.PUT,
                "/pools",
                options("poolid", Tenant.POOL, "vms", c.vmid()))
            : c.call(
                node,
                "pveum acl modify",
                Verb.PUT,
                "/access/acl",
                options("path", "/vms/" + c.vmid(), "users", user, "roles", Tenant.ROLE));
    return plan.effect(model -> model.owners.grant(c.vmid(), user))
        .variant(user == Tenant.MEMBER ? "pool" : "acl")
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> backup(Context c) {
    if (!c.isAvailable()) {
      return Optional.empty();
    }
    String node = c.guest().node;
    String storage = storage(c);
    int keep = keep(c);
    Map<String, String> options =
        options("vmid", c.vmid(), "storage", storage, "prune-backups", "keep-last=" + keep);
    Plan call =
        c.call(node, "vzdump " + c.vmid(), Verb.POST, "/nodes/" + node + "/vzdump", options);
    Plan.Action action =
        () -> {
          Context.awaitNextSecond();
          call.action.run();
        };
    return new Plan(node, call.text, action)
        .under(call.faults.toArray(Fault[]::new))
        .onAttempt(model ->
            c.change(
                    guest -> {
                      addNew(c, model, guest);
                      expire(
                          c,
                          model,
                          keep,
                          one ->
                              one.storage().equals(storage)
                                  && one.vmid() == c.vmid()
                                  && model.owners.areRelated(one.identity(), guest.identity));
                    })
                .accept(model))
        // A node omits a guest that has been destroyed, or is on another node.
        .requires(
            c.is(guest -> guest.node.equals(node))
                .negate()
                .or(model ->
                    !c.model().owners.backups.keySet().containsAll(model.owners.backups.keySet())))
        .variant(storage)
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> prune(Context c) {
    String storage = storage(c);
    int keep = keep(c);
    if (c.model().owners.backups.values().stream()
            .filter(one -> one.storage().equals(storage))
            .count()
        <= keep) {
      return Optional.empty();
    }
    String node = c.command().node();
    return c.call(
            node,
            "pvesm prune-backups " + storage,
            Verb.DELETE,
            "/nodes/" + node + "/storage/" + storage + "/prunebackups",
            options("prune-backups", "keep-last=" + keep))
        .onAttempt(model -> expire(c, model, keep, one -> one.storage().equals(storage)))
        .mustSucceedIf(true)
        .planned();
  }

  static Optional<Plan> restore(Context c) {
    List<Owners.Saved> backups =
        c.model().owners.backups.values().stream().filter(one -> !one.doubted()).toList();
    if (backups.isEmpty()) {
      return Optional.empty();
    }
    Owners.Saved backup = c.command().pick("backup", backups);
    var source =
        new CopyOperations.Source(
            backup.volume(), backup.volume(), backup.container(), backup.disks(), false);
    return CopyOperations.restoringNode(c)
        .map(node ->
            CopyOperations.restore(c, node, source, Map.of())
                .effect(model ->
                    model.owners.relate(model.guests.get(c.vmid()).identity, backup.identity())));
  }

  private static String storage(Context c) {
    return (c.cluster().hasDatastores() ? Store.VAULT : Storage.NAS).toString();
  }

  private static int keep(Context c) {
    return c.command().chance("keep two", 50) ? 2 : 1;
  }

  /** Whatever even a failed command has left under a final name must be restorable. */
  private static void addNew(Context c, Model model, Model.Guest guest) {
    Map<String, Model.Disk> disks = Map.copyOf(guest.disks);
    for (String volume : TenantView.backups(c.cluster())) {
      if (TenantView.vmid(volume) == c.vmid() && !model.owners.backups.containsKey(volume)) {
        model.owners.backups.put(
            volume,
            new Owners.Saved(volume, c.vmid(), guest.identity, c.isContainer(), disks, false));
        stored(volume).ifPresent(name -> model.backups.put(name, disks));
      }
    }
  }

  /**
   * Accepts the loss of the selected backups of which enough others remain, also the one made last.
   */
  private static void expire(Context c, Model model, int keep, Predicate<Owners.Saved> selected) {
    Set<String> present = TenantView.backups(c.cluster());
    for (Owners.Saved backup : List.copyOf(model.owners.backups.values())) {
      List<Owners.Saved> series = model.owners.series(backup);
      long others = series.stream().filter(one -> present.contains(one.volume())).count();
      if (!present.contains(backup.volume())) {
        // Such a loss is reported as BACKUPS_KEPT, not as BACKUPS_LISTED.
        stored(backup.volume()).ifPresent(model.backups::remove);
        if (selected.test(backup) && others >= keep && !series.getLast().equals(backup)) {
          model.owners.backups.remove(backup.volume());
        }
      }
    }
  }

  private static Optional<Store.Backup> stored(String volume) {
    return Optional.of(volume)
        .filter(_ -> volume.startsWith(Store.VAULT + ":"))
        .map(_ -> new Store.Backup(Store.VAULT, volume.split("/", 2)[1]));
  }
}
