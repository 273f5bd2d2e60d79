package org.quorate.backup.job;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.quorate.model.ByteSize;
import org.quorate.model.GuestType;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.VmId;

/**
 * The lines that frame each guest's backup in a task log. Monitoring systems such as Checkmk parse
 * them, so their wording is an interface. They say "VM" for a container too.
 */
final class VzdumpLines {
  /** The last line of a run in which nothing failed. */
  static final String JOB_SUCCEEDED = "INFO: Backup job finished successfully";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss", Locale.ROOT);

  private VzdumpLines() {}

  static List<String> started(VmId vmid, GuestType type, Instant now) {
    return List.of(
        "INFO: Starting Backup of VM " + vmid + " (" + type.apiName() + ")",
        "INFO: Backup started at " + time(now));
  }

  /**
   * @param bytes the size of the backup, before any deduplication
   */
  static List<String> finished(VmId vmid, long bytes, long seconds, Instant now) {
    long divisor = Math.max(1, seconds); // readers compute the rate themselves
    return List.of(
        "INFO: transferred "
            + ByteSize.text(bytes)
            + " in "
            + divisor
            + " seconds ("
            + ByteSize.text(bytes / divisor)
            + "/s)",
        String.format(
            Locale.ROOT,
            "INFO: Finished Backup of VM %s (%02d:%02d:%02d)",
            vmid,
            seconds / 3600,
            seconds / 60 % 60,
            seconds % 60),
        "INFO: Backup finished at " + time(now));
  }

  static List<String> failed(VmId vmid, Message reason, Instant now) {
    return List.of(
        "ERROR: Backup of VM "
            + vmid
            + " failed - "
            + reason.text().strip().replaceAll("\\s*\\R\\s*", "; "),
        "INFO: Failed at " + time(now));
  }

  /** The line with which a job begins. */
  static String job(String id) {
    return "INFO: job '" + id + "'";
  }

  /** Whether a line that was copied from the node's log ends the guest's successful backup. */
  static boolean isFinishedOn(NodeName node, String line, VmId vmid) {
    String prefix = node + ": ";
    return line.startsWith(prefix) && isFinished(line.substring(prefix.length()), vmid);
  }

  /** The output of a hook script, which may call vzdump too, has a further prefix. */
  private static boolean isFinished(String line, VmId vmid) {
    return line.startsWith("INFO: Finished Backup of VM " + vmid + " (");
  }

  /** Whether the job has backed up the guest. One task of 0.3.0 can run several jobs. */
  static boolean hasFinished(List<String> log, String id, VmId vmid) {
    return log.stream()
        .dropWhile(line -> !line.equals(job(id)))
        .skip(1)
        .takeWhile(line -> !line.startsWith("INFO: job '"))
        .anyMatch(line -> isFinished(line, vmid));
  }

  private static String time(Instant instant) {
    return TIME.format(instant.atZone(ZoneId.systemDefault()));
  }
}
