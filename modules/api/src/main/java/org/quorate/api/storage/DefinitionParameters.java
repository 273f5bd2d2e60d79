package org.quorate.api.storage;

import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.model.Message;

/** The options of a storage in storage.cfg, as parameters. */
final class DefinitionParameters {
  private static final Type WORD = Type.matching("[^\\s\\p{Cntrl}]{1,255}");
  private static final Type LINE = Type.matching("[^\\p{Cntrl}]{1,1024}");
  private static final Type SERVER = Type.matching("[A-Za-z0-9_][A-Za-z0-9_.:-]{0,252}");
  private static final Type PATH = Type.matching("/[^\\p{Cntrl}]{0,511}");

  private static final Message SAN =
      Message.of(
          "unsupported.zfs-over-iscsi",
          "to use ZFS on a remote server, add a storage of type iscsi");
  private static final Message BACKUP_SERVER =
      Message.of(
          "unsupported.backup-server-option",
          "store backups on a storage that the nodes mount, such as datastore, nfs or cifs");

  private DefinitionParameters() {}

  private static Parameters.Builder notHere(Parameters.Builder to) {
    return to.notHere(SAN, "comstar_hg", "comstar_tg", "lio_tpg", "nowritecache", "zfs-base-path")
        .notHere(BACKUP_SERVER, "fingerprint", "master-pubkey", "port", "skip-cert-verification");
  }

  /** The parameters that can be changed later. */
  static Parameters.Builder changing(Parameters.Builder to) {
    return notHere(to)
        .optional(
            "blocksize", Type.matching("[0-9]+[kKmM]?"), "Block size of ZFS volumes, such as 16k")
        .optional("bwlimit", LINE, "KiB/s: migration=1000,move=1000,clone=,restore=,default=")
        .optional(
            "content", Type.LIST, "Content types: images,rootdir,iso,vztmpl,backup,snippets,import")
        .optional(
            "content-dirs",
            LINE,
            "Custom subdirectories for content types, such as iso=cds,backup=dumps")
        .optional("create-base-path", Type.BOOLEAN, "Create the base directory if it is missing")
        .optional("create-subdirs", Type.BOOLEAN, "Create the content subdirectories")
        .optional("data-pool", WORD, "Ceph data pool, for erasure coding")
        .optional("disable", Type.BOOLEAN, "Disable the storage")
        .optional("domain", WORD, "CIFS domain")
        .optional(
            "format", Type.oneOf("raw", "qcow2", "subvol", "vmdk"), "Default format of new disks")
        .optional(
            "encryption-key",
            Type.text(16_384),
            "Type datastore only, when it is added: an exported key (for pvesm, its file), or autogen for a new one")
        .optional("fs-name", WORD, "CephFS file system name")
        .optional("fuse", Type.BOOLEAN, "Mount CephFS with FUSE")
        .optional(
            "is_mountpoint",
            LINE,
            "Use the storage only while a file system is mounted: 1 checks the storage's path,"
                + " or give the path of the mount point to check")
        .optional("keyring", Type.text(16_384), "Client keyring of an external Ceph cluster")
        .optional("krbd", Type.BOOLEAN, "Map RBD volumes with the kernel module")
        .optional(
            "max-protected-backups",
            Type.integer(-1, 1 << 30),
            "Type datastore only: maximum number of protected backups per guest")
        .optional("mkdir", Type.BOOLEAN, "Create the base directory if it is missing")
        .optional("monhost", Type.LIST, "Monitor addresses of an external Ceph cluster")
        .optional("mountpoint", PATH, "Mount point of the ZFS dataset")
        .optional(
            "namespace",
            WORD,
            "RBD namespace, or a namespace in a datastore of Proxmox Backup Server")
        .optional("nocow", Type.BOOLEAN, "Disable copy-on-write for disks on Btrfs")
        .optional("nodes", Type.LIST, "Nodes on which the storage is available (default: all)")
        .optional("options", LINE, "Mount options; see mount(8)")
        .optional(
            "password", Type.text(256), "CIFS password; stored in a file that only root can read")
        .optional("pool", WORD, "Ceph pool, or ZFS pool or dataset")
        .optional(
            "preallocation",
            Type.oneOf("off", "metadata", "falloc", "full"),
            "Preallocation mode of new image files")
        .optional("prune-backups", LINE, "Backup retention, such as keep-last=3,keep-daily=7")
        .optional(
            "saferemove",
            Type.BOOLEAN,
            "Type lvm only: zero volumes before they are freed (default: 1)")
        .optional("saferemove-stepsize", Type.integer(1, 32), "Request size for saferemove, in MiB")
        .optional(
            "saferemove_throughput",
            WORD,
            "Throughput limit for saferemove in bytes per second, such as 100M")
        .optional("server", SERVER, "Address of the NFS or CIFS server")
        .optional(
            "shared", Type.BOOLEAN, "Mark the storage as shared: all nodes see the same volumes")
        .optional("smbversion", WORD, "SMB protocol version, such as 3.0")
        .optional(
            "snapshot-as-volume-chain",
            Type.BOOLEAN,
            "Stored for compatibility with Proxmox VE nodes")
        .optional("sparse", Type.BOOLEAN, "Thin-provision ZFS volumes")
        .optional("subdir", PATH, "Subdirectory of the CIFS share or CephFS to mount")
        .optional("gc-schedule", LINE, "Type datastore only: schedule of the garbage collection")
        .optional("verify-schedule", LINE, "Type datastore only: schedule of the verification")
        .optional("sync-schedule", LINE, "Type datastore only: schedule of the sync")
        .optional(
            "sync-to",
            Type.STORAGE,
            "Type datastore only: the datastore that new backups are copied to")
        .optional("tagged_only", Type.BOOLEAN, "Only use LVM volumes that have a guest's tag")
        .optional("username", WORD, "User name for authentication");
  }

  /** The fixed parameters that identify the storage. */
  static Parameters.Builder defining(Parameters.Builder to) {
    return changing(to)
        .notHere(SAN, "iscsiprovider")
        .notHere(BACKUP_SERVER, "datastore")
        .optional("authsupported", WORD, "Ceph authentication method")
        .optional("base", WORD, "Base volume of the LVM volume group")
        .optional("export", PATH, "NFS export path")
        .optional("path", PATH, "Directory path")
        .optional("portal", SERVER, "iSCSI portal address, with :PORT if it is not 3260")
        .optional("share", Type.matching("[^\\p{Cntrl}/]{1,80}"), "CIFS share name")
        .optional(
            "target", WORD, "iSCSI target name (IQN), such as iqn.2026-01.org.example:storage")
        .optional("thinpool", WORD, "LVM thin pool name")
        .optional("vgname", WORD, "LVM volume group name");
  }
}
