package org.quorate.api.storage;

import org.quorate.api.Parameters;
import org.quorate.api.Type;

/** The options of a storage in storage.cfg, as parameters. */
final class DefinitionParameters {
  private static final Type WORD = Type.matching("[^\\s\\p{Cntrl}]{1,255}");
  private static final Type LINE = Type.matching("[^\\p{Cntrl}]{1,1024}");
  private static final Type SERVER = Type.matching("[A-Za-z0-9_][A-Za-z0-9_.:-]{0,252}");
  private static final Type PATH = Type.matching("/[^\\p{Cntrl}]{0,511}");

  private static final String SAN =
      "ZFS on a server elsewhere is used by iSCSI: add a storage of type iscsi";
  private static final String BACKUP_SERVER =
      "backups are kept on storages that nodes mount, such as nfs and cifs";

  private DefinitionParameters() {}

  private static Parameters.Builder notHere(Parameters.Builder to) {
    return to.notHere(SAN, "comstar_hg", "comstar_tg", "lio_tpg", "nowritecache", "zfs-base-path")
        .notHere(
            BACKUP_SERVER,
            "encryption-key",
            "fingerprint",
            "master-pubkey",
            "port",
            "skip-cert-verification");
  }

  /** The parameters that can be changed later. */
  static Parameters.Builder changing(Parameters.Builder to) {
    return notHere(to)
        .optional("blocksize", Type.matching("[0-9]+[kKmM]?"), "Of ZFS volumes")
        .optional("bwlimit", LINE, "KiB/s: migration=1000,move=1000,clone=,restore=,default=")
        .optional("content", Type.LIST, "What it takes: images,iso,vztmpl,backup,snippets,import")
        .optional("content-dirs", LINE, "Other directories: iso=cds,backup=dumps")
        .optional("create-base-path", Type.BOOLEAN, "Make the directory")
        .optional("create-subdirs", Type.BOOLEAN, "Make the directories below it")
        .optional("data-pool", WORD, "Ceph's pool for data, of an erasure-coded pool")
        .optional("disable", Type.BOOLEAN, "Nobody uses it")
        .optional("domain", WORD, "Of a CIFS user")
        .optional("format", Type.oneOf("raw", "qcow2", "subvol", "vmdk"), "Of new disks")
        .optional("fs-name", WORD, "Ceph's file system")
        .optional("fuse", Type.BOOLEAN, "Mount CephFS by FUSE")
        .optional("is_mountpoint", LINE, "Require a mount at its path (1), or at this path")
        .optional("keyring", Type.text(16_384), "The Ceph client's key, of a cluster elsewhere")
        .optional("krbd", Type.BOOLEAN, "Map RBD volumes by the kernel")
        .optional("max-protected-backups", Type.integer(-1, 1 << 30), "How many per guest")
        .optional("mkdir", Type.BOOLEAN, "Make the directory")
        .optional("monhost", Type.LIST, "Ceph's monitors, of a cluster elsewhere")
        .optional("mountpoint", PATH, "Where ZFS mounts the dataset")
        .optional("namespace", WORD, "Of RBD images")
        .optional("nocow", Type.BOOLEAN, "Btrfs: disks without copy-on-write")
        .optional("nodes", Type.LIST, "Where it may be used; all when not given")
        .optional("options", LINE, "For mount(8)")
        .optional("password", Type.text(256), "Of the CIFS user; kept where only root reads")
        .optional("pool", WORD, "Ceph's pool, or ZFS's pool or dataset")
        .optional("preallocation", Type.oneOf("off", "metadata", "falloc", "full"), "Of new files")
        .optional("prune-backups", LINE, "Which stay: keep-last=3,keep-daily=7")
        .optional("saferemove", Type.BOOLEAN, "Type lvm only: zero volumes before they are freed")
        .optional(
            "saferemove-stepsize", Type.integer(1, 32), "MiB that saferemove zeroes per request")
        .optional(
            "saferemove_throughput", WORD, "Limit for saferemove in bytes per second, as 100M")
        .optional("server", SERVER, "The NFS or CIFS server")
        .optional("shared", Type.BOOLEAN, "Every node sees the same volumes")
        .optional("smbversion", WORD, "Of the protocol, as 3.0")
        .optional("snapshot-as-volume-chain", Type.BOOLEAN, "For Proxmox VE's nodes")
        .optional("sparse", Type.BOOLEAN, "ZFS volumes that take room as they fill")
        .optional("subdir", PATH, "Below the share or the Ceph file system")
        .optional("tagged_only", Type.BOOLEAN, "Only LVM volumes with a guest's tag")
        .optional("username", WORD, "Who logs in");
  }

  /** The fixed parameters that identify the storage. */
  static Parameters.Builder defining(Parameters.Builder to) {
    return changing(to)
        .notHere(SAN, "iscsiprovider")
        .notHere(BACKUP_SERVER, "datastore")
        .optional("authsupported", WORD, "Ceph's way to log in")
        .optional("base", WORD, "The volume below an LVM group")
        .optional("export", PATH, "What the NFS server exports")
        .optional("path", PATH, "The directory")
        .optional("portal", SERVER, "Where the iSCSI targets are, with :PORT if it is not 3260")
        .optional("share", Type.matching("[^\\p{Cntrl}/]{1,80}"), "What the CIFS server shares")
        .optional("target", WORD, "The iSCSI target, iqn.…")
        .optional("thinpool", WORD, "LVM's thin pool")
        .optional("vgname", WORD, "LVM's volume group");
  }
}
