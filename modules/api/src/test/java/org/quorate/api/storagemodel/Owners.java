package org.quorate.api.storagemodel;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The part of the {@link Model} that says who may use each guest, and whose each backup is. */
final class Owners {
  record Grant(int vmid, Tenant user) {}

  /**
   * A backup in an archive or a datastore.
   *
   * @param identity the {@link Model.Guest#identity} of its guest
   * @param doubted whether its disks or its guest depend on the unknown order of two commands
   */
  record Saved(
      String volume,
      int vmid,
      int identity,
      boolean container,
      Map<String, Model.Disk> disks,
      boolean doubted) {
    String storage() {
      return volume.substring(0, volume.indexOf(':'));
    }
  }

  /** False for a grant that a concurrent command may have revoked. */
  final Map<Grant, Boolean> grants = new HashMap<>();

  /** By their volume ids, in the order in which they were made. */
  final Map<String, Saved> backups = new LinkedHashMap<>();

  /**
   * For each identity, the lineage: a restored guest has that of its backup, and of the guest that
   * it replaces. Whether the product takes such guests for one is left open.
   */
  private final List<Integer> lineages = new ArrayList<>();

  Owners copy() {
    Owners copy = new Owners();
    copy.grants.putAll(grants);
    copy.backups.putAll(backups);
    copy.lineages.addAll(lineages);
    return copy;
  }

  int newIdentity() {
    lineages.add(lineages.size());
    return lineages.size() - 1;
  }

  void relate(int one, int other) {
    Collections.replaceAll(lineages, lineages.get(one), lineages.get(other));
  }

  boolean areRelated(int one, int other) {
    return lineages.get(one).equals(lineages.get(other));
  }

  void grant(int vmid, Tenant user) {
    grants.put(new Grant(vmid, user), true);
  }

  void revoke(int vmid) {
    grants.keySet().removeIf(grant -> grant.vmid() == vmid);
  }

  /** The backups that count for the same retention, oldest first. */
  List<Saved> series(Saved backup) {
    return backups.values().stream()
        .filter(one -> one.storage().equals(backup.storage()) && one.vmid() == backup.vmid())
        .filter(one -> areRelated(one.identity(), backup.identity()))
        .toList();
  }

  /** See {@link Model#doubt}. */
  void doubt(Owners other) {
    grants.replaceAll((grant, certain) -> certain && other.grants.getOrDefault(grant, false));
    other.grants.keySet().forEach(grant -> grants.putIfAbsent(grant, false));
    backups.replaceAll((volume, own) -> {
      Saved its = other.backups.getOrDefault(volume, own);
      if (own.identity() == its.identity()
          && Model.contents(own.disks()).equals(Model.contents(its.disks()))) {
        return own;
      }
      return new Saved(volume, own.vmid(), own.identity(), own.container(), own.disks(), true);
    });
  }
}
