package org.quorate.cluster.history;

import java.io.IOException;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.quorate.cluster.restore.ConfigRestore;
import org.quorate.cluster.restore.GuestFile;
import org.quorate.cluster.restore.RestoreSelection;
import org.quorate.cluster.restore.RestoredFile;
import org.quorate.cluster.restore.SavedFiles;
import org.quorate.clusterfs.client.ClusterFsClient;
import org.quorate.clusterfs.client.HistoryContent;
import org.quorate.clusterfs.client.HistoryEntry;
import org.quorate.model.Message;
import org.quorate.model.NodeName;
import org.quorate.model.Refused;
import org.quorate.model.io.ErrorText;
import org.quorate.tree.restore.RestoreMode;

/** Restores an earlier version of a file. This is an ordinary change, which can be reverted too. */
public final class FileRestore {
  private static final int SYSLOG_NOTICE = 5;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss").withZone(ZoneId.systemDefault());

  private final ClusterFsClient clusterFs;
  private final ConfigRestore files;

  public FileRestore(ClusterFsClient clusterFs, ConfigRestore files) {
    this.clusterFs = clusterFs;
    this.files = files;
  }

  /**
   * Restores the file as it was after the change, by the rules of {@link ConfigRestore}, and
   * returns a summary.
   *
   * @param user for the cluster log
   */
  public String restore(
      String path, long number, boolean force, Set<NodeName> poweredOff, String user) {
    try {
      HistoryContent then = clusterFs.historyContent(path, number);
      byte[] content =
          then.bytes()
              .orElseThrow(() ->
                  new Refused(
                      Message.of(
                          "history.did-not-exist",
                          "{path} did not exist after change {number}: restore an earlier change, or remove the file with rm",
                          path,
                          number)));
      String state = path + " as it was after change " + number + " (" + told(then.entry()) + ")";
      List<HistoryEntry> before = clusterFs.history(path, 1);
      RestoreSelection selection =
          new RestoreSelection(
              List.of(path),
              new RestoreMode(false, force, true),
              false,
              lastNode(path, number),
              poweredOff);
      RestoredFile result = files.run(SavedFiles.of(path, content), selection, _ -> {}).getFirst();
      if (!result.matters()) {
        return "Nothing to do: " + state + " is identical to the current file.";
      }
      if (Set.of(RestoredFile.SKIP, RestoredFile.KEEP).contains(result.action())) {
        throw new Refused(
            Message.of(
                "history.not-restored",
                "cannot restore {path}: {notes}",
                path,
                String.join("; ", result.notes())));
      }
      clusterFs.log(SYSLOG_NOTICE, user, "quorate", "restored " + state);
      StringBuilder answer = new StringBuilder("Restored " + state + ".");
      if (!result.path().equals(path)) {
        answer.append(" The guest's file is ").append(result.path()).append('.');
      } else if (!before.isEmpty()) {
        answer.append(
            " Undo with: quorate history %s --restore %d"
                .formatted(path, before.getFirst().number()));
      }
      result.notes().forEach(note -> answer.append("\nNote: ").append(note));
      return answer.toString();
    } catch (IOException failed) {
      throw new Refused(ErrorText.message(failed));
    }
  }

  /** The node of a guest's file, unless another node has had the guest since this change. */
  private Optional<NodeName> lastNode(String path, long number) throws IOException {
    GuestFile guest = GuestFile.of(path).orElse(null);
    if (guest == null) {
      return Optional.empty();
    }
    for (String name : files.tree().list("nodes")) {
      Optional<NodeName> other = NodeName.of(name).filter(node -> !node.equals(guest.node()));
      if (other.isPresent()
          && clusterFs.history(guest.type().configPath(other.get(), guest.vmid()), 1).stream()
              .anyMatch(change -> change.number() > number)) {
        return Optional.empty();
      }
    }
    return Optional.of(guest.node());
  }

  private static String told(HistoryEntry entry) {
    return TIME.format(entry.time()) + (entry.node().isEmpty() ? "" : " on " + entry.node());
  }
}
