package org.quorate.model.config;

import java.util.Set;

/**
 * What follows from a storage's type. Code outside the module {@code storage} asks for a trait
 * instead of comparing type names. It is here because HA reads storage.cfg without that module.
 */
public enum StorageTrait {
  /** Shared even without {@code shared 1}. Source: pvesm(1), "Available storage types". */
  SHARED("nfs", "cifs", "cephfs", "rbd", "glusterfs", "iscsi", "iscsidirect", "zfs", "pbs", "esxi"),

  /** Local without {@code shared 1}. A plugin's type has neither this trait nor {@link #SHARED}. */
  LOCAL("dir", "btrfs", "datastore", "lvm", "lvmthin", "zfspool"),

  /** A directory of the host, named by the option {@code path}. */
  HOST_DIRECTORY("dir", "btrfs", "datastore"),

  /** Depends on a Ceph cluster: on the nodes' own unless it has {@code monhost}. */
  CEPH("rbd", "cephfs"),

  /** Its volumes are Ceph images, which have locks, and no path until they are mapped. */
  CEPH_IMAGES("rbd"),

  /** A container's volume is a dataset, which needs no size and is sent with its snapshots. */
  DATASETS("zfspool"),

  /** Its volumes are block devices of the host that have snapshots. */
  DEVICE_SNAPSHOTS("lvmthin", "zfspool"),

  /** A rollback replaces the volume, whose name is therefore missing after an interrupted one. */
  ROLLBACK_REPLACES_VOLUME("lvmthin"),

  /** Freeing a volume may zero it, which takes long. */
  SLOW_REMOVAL("lvm"),

  /** With {@code shared 1}, the host can reserve the disks of its {@code vgname}. */
  RESERVABLE_GROUP("lvm"),

  /** The host can reserve the LUNs of its {@code target}. */
  RESERVABLE_TARGET("iscsi"),

  /** Its volumes are whole LUNs, so it never has free space. */
  FIXED_VOLUMES("iscsi", "iscsidirect"),

  /** Its LUNs are never devices of the host. */
  DIRECT_LUNS("iscsidirect"),

  /** Holds backups as deduplicated chunks, and nothing else. */
  DEDUPLICATED("datastore"),
  /** A Proxmox Backup Server. */
  BACKUP_SERVER("pbs");

  @SuppressWarnings("ImmutableEnumChecker") // from Set.of
  private final Set<String> types;

  StorageTrait(String... types) {
    this.types = Set.of(types);
  }

  /** Whether storages of that type have this trait. */
  public boolean appliesTo(String type) {
    return types.contains(type);
  }
}
