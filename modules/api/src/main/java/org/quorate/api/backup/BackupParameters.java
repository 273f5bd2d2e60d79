package org.quorate.api.backup;

import org.quorate.api.Parameters;
import org.quorate.api.Type;
import org.quorate.guest.backup.job.IgnoredOption;

/** The parameters of vzdump and of backup jobs. */
final class BackupParameters {
  private BackupParameters() {}

  static Parameters.Builder declare(Parameters.Builder to) {
    to.optional("vmid", Type.LIST, "The guests' numbers")
        .optional("all", Type.BOOLEAN, "All guests of the node")
        .optional("pool", Type.text(256), "The guests of this pool")
        .optional("exclude", Type.LIST, "Not these guests; alone, all others")
        .optional("storage", Type.STORAGE, "Where backups go (default: local)")
        .optional(
            "mode",
            Type.oneOf("snapshot", "suspend", "stop"),
            "snapshot: while it runs (default); stop: shut down, and started again afterwards")
        .optional("compress", Type.oneOf("0", "1", "gzip", "lzo", "zstd"), "How (default: 0, not)")
        .optional("bwlimit", Type.integer(0, Integer.MAX_VALUE), "KiB/s; 0 = no limit")
        .optional(
            "prune-backups",
            Type.text(200),
            "What stays afterwards, keep-last=3 (default: the storage's rules)")
        .optional("remove", Type.BOOLEAN, "Remove backups that need not stay (default: 1)")
        .optional(
            "notes-template",
            Type.text(1024),
            "Notes, with {{guestname}}, {{vmid}}, {{node}}, {{cluster}}")
        .optional("protected", Type.BOOLEAN, "Keep the backup until that is taken back")
        .optional("stopwait", Type.text(1024), "Minutes to wait for a shutdown (default: 10)")
        .optional("node", Type.NODE, "Only when run on this node");
    for (String name :
        new String[] {
          "exclude-path",
          "fleecing",
          "ionice",
          "lockwait",
          "mailnotification",
          "mailto",
          "notification-mode",
          "pbs-change-detection-mode",
          "performance",
          "pigz",
          "quiet",
          "script",
          "stdexcludes",
          "tmpdir",
          "zstd"
        }) {
      to.optional(name, Type.text(1024), "No effect: " + IgnoredOption.of(name).reason());
    }
    to.notHere("end the backup's task, which DELETE of /nodes/{node}/tasks/{upid} does", "stop");
    return to.optional("dumpdir", Type.text(1024), "Not supported: give a storage");
  }
}
