package org.quorate.api.backup;

import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.backup.ArchiveFormat;
import org.quorate.backup.job.BackupRequest;
import org.quorate.backup.job.DatastoreOptions;
import org.quorate.backup.job.IgnoredOption;

/** The parameters of vzdump and of backup jobs. */
final class BackupParameters {
  private BackupParameters() {}

  static Parameters.Builder declare(Parameters.Builder to) {
    to.optional("vmid", Type.LIST, "IDs of the guests to back up")
        .optional("all", Type.BOOLEAN, "Back up all guests on the node")
        .optional("pool", Type.text(256), "Back up all guests in this pool")
        .optional(
            "exclude",
            Type.LIST,
            "IDs of the guests to exclude; if no guests are selected otherwise, all other guests"
                + " are backed up")
        .optional("storage", Type.STORAGE, "Target storage (default: local)")
        .optional(
            "mode",
            Type.oneOf("snapshot", "suspend", "stop"),
            "Backup mode: snapshot (live, the default), suspend (copy a container twice, the second"
                + " time frozen) or stop (shut the guest down and restart"
                + " it afterwards)")
        .optional(
            "compress",
            Type.oneOf("0", "1", "gzip", "lzo", "zstd"),
            "Compression algorithm (default: 0, no compression)")
        .optional(
            "bwlimit",
            Type.integer(0, Integer.MAX_VALUE),
            "Bandwidth limit in KiB/s; 0 means unlimited")
        .optional(
            "prune-backups",
            Type.text(200),
            "Retention options, such as keep-last=3 (default: the storage's retention)")
        .optional(
            "remove",
            Type.BOOLEAN,
            "Prune older backups according to the retention options (default: 1)")
        .optional(
            "notes-template",
            Type.text(1024),
            "Template for the backup notes; may contain {{guestname}}, {{vmid}}, {{node}} and {{cluster}}")
        .optional("protected", Type.BOOLEAN, "Protect the backup from pruning and removal")
        .optional("stopwait", Type.text(1024), "Shutdown timeout in minutes (default: 10)")
        .optional(
            "lockwait",
            Type.text(1024),
            "Minutes to wait for the node's other backups to the storage, and for each locked guest (default: 180)")
        .optional("stop", Type.BOOLEAN, "First stop the node's running and waiting backups")
        .optional(
            "notification-mode",
            Type.text(1024),
            "Send the result to mailto (legacy-sendmail) or to the notification targets (notification-system); auto, the default, uses mailto if it is set")
        .optional(
            "mailto", Type.text(1024), "Email addresses or users that get the result by sendmail")
        .optional(
            "mailnotification",
            Type.text(1024),
            "When mailto gets a mail: always (the default) or failure")
        .optional(
            BackupRequest.EXCLUDE_PATH,
            Type.repeatableText(1024),
            "Containers: shell pattern of files to leave out, anchored if it begins with /; can be repeated")
        .optional(
            "stdexcludes",
            Type.text(1024),
            "Containers: leave out temporary files and PID files (default: 1)")
        .optional(
            "tmpdir",
            Type.text(1024),
            "Containers: directory for the copy of mode suspend; VMs, with a datastore: for the fleecing images")
        .optional(
            ArchiveFormat.OPTION,
            Type.oneOf("tar", "vma"),
            "VMs: tar (the default, with checksums) or vma, which Proxmox VE can restore")
        .optional(
            BackupRequest.FULL_READ,
            Type.BOOLEAN,
            "Read all data instead of the tracked changes, and reset the guests' change tracking for other datastores and for replication")
        .optional(
            DatastoreOptions.BOOT_TEST,
            Type.BOOLEAN,
            "Datastores: boot each new backup of a VM without a network, and record the result")
        .optional(
            DatastoreOptions.CLUSTER_CONFIG,
            Type.BOOLEAN,
            "Datastores: back up the cluster configuration, with its secrets only if the datastore is encrypted (default: 1 in a job with an encrypted datastore)")
        .optional("node", Type.NODE, "Only run on this node");
    for (String name :
        new String[] {
          "fleecing",
          "ionice",
          "notification-policy",
          "notification-target",
          "pbs-change-detection-mode",
          "performance",
          "pigz",
          "quiet",
          "zstd"
        }) {
      to.optional(name, Type.text(1024), "No effect: " + IgnoredOption.of(name).reason());
    }
    return to.optional(
            "dumpdir", Type.text(1024), "Existing directory for the archives, instead of a storage")
        .optional(
            "script",
            Type.text(1024),
            "Absolute path of a hook script, which runs as root in each phase")
        .optional(
            "maxfiles",
            Type.integer(0, Integer.MAX_VALUE),
            "Number of backups to keep for each guest (legacy; use prune-backups)");
  }
}
