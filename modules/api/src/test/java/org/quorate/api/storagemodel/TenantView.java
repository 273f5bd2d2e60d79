package org.quorate.api.storagemodel;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What the API lets each {@link Tenant} read, and the backups that exist.
 *
 * @param readable for each guest whose configuration a user gets, the backups with its VMID whose
 *     configuration that user gets
 */
record TenantView(Set<String> backups, Map<Owners.Grant, Set<String>> readable) {
  private static final Pattern VMID =
      Pattern.compile("(?:vzdump-qemu-|vzdump-lxc-|/vm/|/ct/)([0-9]+)");

  static TenantView of(TestCluster cluster, Map<Integer, GuestFile> files) {
    Set<String> backups = backups(cluster);
    Map<Owners.Grant, Set<String>> readable = new HashMap<>();
    for (GuestFile file : files.values()) {
      String config = (file.container() ? "/lxc/" : "/qemu/") + file.vmid() + "/config";
      for (Tenant user : Tenant.values()) {
        if (user.mayRead(cluster, file.node(), config, Map.of())) {
          readable.put(
              new Owners.Grant(file.vmid(), user),
              backups.stream()
                  .filter(one -> vmid(one) == file.vmid())
                  .filter(one ->
                      user.mayRead(
                          cluster, file.node(), "/vzdump/extractconfig", Map.of("volume", one)))
                  .collect(Collectors.toSet()));
        }
      }
    }
    return new TenantView(backups, readable);
  }

  /** The volume ids of the archives, and of the backups in datastores. */
  static Set<String> backups(TestCluster cluster) {
    Set<String> volumes = new TreeSet<>();
    try {
      Host.list(cluster.backupDirectory()).stream()
          .map(file -> Storage.NAS + ":backup/" + file.getFileName())
          .filter(name -> name.matches(".*/vzdump-(qemu|lxc)-.*\\.tar(\\.zst)?"))
          .forEach(volumes::add);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    Observation.backups(cluster).keySet().forEach(one -> volumes.add(one.toString()));
    return volumes;
  }

  static int vmid(String backup) {
    return Integer.parseInt(VMID.matcher(backup).results().findFirst().orElseThrow().group(1));
  }

  void check(Model model, Statistics statistics) {
    for (int vmid : model.guests.keySet()) {
      for (Tenant user : Tenant.values()) {
        Owners.Grant grant = new Owners.Grant(vmid, user);
        Boolean certain = model.owners.grants.get(grant);
        boolean has = readable.containsKey(grant);
        statistics.require(
            Invariant.ACCESS,
            has ? certain != null : !Boolean.TRUE.equals(certain),
            has
                ? "%s has access to guest %d, which nobody has granted"
                : "%s lacks the access to guest %d that was granted",
            user,
            vmid);
      }
    }
    for (Owners.Saved backup : model.owners.backups.values()) {
      statistics.require(
          Invariant.BACKUPS_KEPT,
          backups.contains(backup.volume()),
          "%s is gone, although no retention of its guest lets it expire",
          backup.volume());
    }
    for (Owners.Saved backup : model.owners.backups.values()) {
      readable.forEach((grant, volumes) -> {
        if (grant.vmid() == backup.vmid()) {
          checkReader(model, backup, grant.user(), volumes.contains(backup.volume()), statistics);
        }
      });
    }
  }

  private static void checkReader(
      Model model, Owners.Saved backup, Tenant user, boolean reads, Statistics statistics) {
    int present = model.guests.get(backup.vmid()).identity;
    if (!model.owners.areRelated(present, backup.identity())) {
      statistics.count(Invariant.BACKUP_OWNER + "/former", "done");
      statistics.require(
          Invariant.BACKUP_OWNER,
          !reads,
          "%s of guest %d reads %s, the backup of a destroyed guest",
          user,
          backup.vmid(),
          backup.volume());
    } else if (present == backup.identity() && !backup.doubted()) {
      statistics.require(
          Invariant.BACKUP_OWNER,
          reads,
          "%s cannot read %s, the backup of that user's guest",
          user,
          backup.volume());
    }
  }
}
