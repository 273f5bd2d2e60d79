package org.quorate.cluster.history;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.List;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.HistoryContent;
import org.quorate.clusterfs.client.HistoryEntry;
import org.quorate.model.Refused;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ReadLimit;

/** Restores an earlier version of a file. This is an ordinary change, which can be reverted too. */
public final class FileRestore {
  private static final int SYSLOG_NOTICE = 5;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss").withZone(ZoneId.systemDefault());

  private final ClusterFsClient clusterFs;
  private final Path etcPve;

  public FileRestore(ClusterFsClient clusterFs, Path etcPve) {
    this.clusterFs = clusterFs;
    this.etcPve = etcPve;
  }

  /**
   * Writes the file as it was after the change, and returns a one-sentence summary.
   *
   * @param user for the cluster log
   */
  public String restore(String path, long number, String user) {
    if (path.equals("corosync.conf")) {
      throw new Refused(
          "cannot restore corosync.conf: an old version may list different nodes. View it with"
              + " 'quorate history corosync.conf --diff', and apply the settings you need with a"
              + " higher config_version");
    }
    try {
      HistoryContent then = clusterFs.historyContent(path, number);
      byte[] content =
          then.bytes()
              .orElseThrow(
                  () ->
                      new Refused(
                          path
                              + " did not exist after change "
                              + number
                              + ": restore an earlier change, or remove the file with rm"));
      String state = path + " as it was after change " + number + " (" + told(then.entry()) + ")";
      if (isNow(path, content)) {
        return "Nothing to do: " + state + " is identical to the current file.";
      }
      List<HistoryEntry> before = clusterFs.history(path, 1);
      DurableFile.writeReplicated(etcPve.resolve(path), content);
      clusterFs.log(SYSLOG_NOTICE, user, "quorate", "restored " + state);
      return "Restored "
          + state
          + "."
          + (before.isEmpty()
              ? ""
              : " Undo with: quorate history " + path + " --restore " + before.getFirst().number());
    } catch (FileSystemException refused) {
      String reason = refused.getReason();
      throw new Refused(
          "cannot write "
              + path
              + " ("
              + (reason == null ? "its directory does not exist" : reason)
              + "): nothing was changed");
    } catch (IOException failed) {
      throw new Refused(String.valueOf(failed.getMessage()));
    }
  }

  private static String told(HistoryEntry entry) {
    return TIME.format(entry.time()) + (entry.node().isEmpty() ? "" : " on " + entry.node());
  }

  private boolean isNow(String path, byte[] content) {
    try {
      return Arrays.equals(ReadLimit.DEFAULT.readBytes(etcPve.resolve(path)), content);
    } catch (IOException notThere) {
      return false;
    }
  }
}
