package org.quorate.model.config;

import java.util.Set;

/** The storage types that are shared even without {@code shared 1} in storage.cfg. */
public final class SharedStorage {
  /** Source: pvesm(1), table "Available storage types", column "Shared". */
  private static final Set<String> TYPES =
      Set.of(
          "nfs",
          "cifs",
          "cephfs",
          "rbd",
          "glusterfs",
          "iscsi",
          "iscsidirect",
          "zfs",
          "pbs",
          "esxi");

  private SharedStorage() {}

  /** Whether storages of that type are on the network, as {@code nfs} is. */
  public static boolean isType(String type) {
    return TYPES.contains(type);
  }
}
