package org.quorate.cluster.restore;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.quorate.cluster.config.ClusterState;
import org.quorate.ha.files.DefaultsFile;
import org.quorate.model.Message;
import org.quorate.model.Progress;
import org.quorate.model.Refused;
import org.quorate.tree.FileLock;
import org.quorate.tree.Tree;
import org.quorate.tree.replication.ReplicationJob;

/**
 * Restores files from a copy or from the history. No file is deleted. See
 * docs/guide/restore-configuration.md for the rules.
 */
public record ConfigRestore(
    Tree tree, FileLock lock, ClusterState.Source state, GuestNodes nodes, AccountMerge accounts) {

  /** Refuses a restore that cannot begin. */
  public void check(SavedFiles copy, RestoreSelection selection) throws IOException {
    var unused = copy.select(selection.paths());
    if (selection.mode().force() && selection.paths().isEmpty()) {
      throw Refused.parameter(
          "force",
          Message.of(
              "config-restore.paths-required", "name the files or guests to which it applies"));
    }
    requireQuorum(selection);
  }

  private void requireQuorum(RestoreSelection selection) throws IOException {
    if (!selection.mode().dryRun() && !state.info().quorate()) {
      throw new Refused(
          Message.of(
              "config-restore.no-quorum",
              "cannot restore without quorum: see 'pvecm status', then repeat the command. If the other nodes are lost, run 'quorate cluster rebuild' first"));
    }
  }

  /**
   * Restores or previews the selected files.
   *
   * @param each receives every result at once
   */
  public List<RestoredFile> run(
      SavedFiles copy, RestoreSelection selection, Consumer<RestoredFile> each) throws IOException {
    check(copy, selection);
    Map<String, List<String>> lacking = new HashMap<>();
    RestoreRun run = new RestoreRun(this, state.info(), withSecrets(copy, lacking), selection);
    List<RestoredFile> results = new ArrayList<>();
    for (String path :
        copy.select(selection.paths()).stream()
            .sorted(Comparator.comparingInt(one -> run.followsGuest(one) ? 3 : stage(one)))
            .toList()) {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted: repeat the command to restore the rest");
      }
      requireQuorum(selection);
      results.add(run.restore(path).withNotes(lacking.getOrDefault(path, List.of())));
      each.accept(results.getLast());
    }
    for (String path : copy.omittedAmong(selection.paths())) {
      boolean named = selection.paths().contains(path);
      if (named || !tree.exists(path)) {
        results.add(
            new RestoredFile(
                path,
                named ? RestoredFile.SKIP : RestoredFile.KEEP,
                List.of(OmittedSecrets.remedy(path)),
                ""));
        each.accept(results.getLast());
      }
    }
    return results;
  }

  /**
   * A backup without secrets must not take them from the cluster.
   *
   * @param lacking receives a note for each secret that the cluster lacks too, by path
   */
  private SavedFiles withSecrets(SavedFiles copy, Map<String, List<String>> lacking)
      throws IOException {
    if (copy.omitted().values().isEmpty()) {
      return copy;
    }
    PresentFiles present = new PresentFiles(tree, nodes);
    present.refresh();
    byte[] factors = present.content(OmittedSecrets.FACTORS).orElse(new byte[0]);
    Map<String, byte[]> whole = new HashMap<>();
    for (String path : copy.omitted().values().keySet()) {
      ConfigStream.require(copy.has(path));
      String now =
          GuestFile.of(path)
              .flatMap(guest -> present.guest(guest.vmid().toString()))
              .map(GuestFile::path)
              .orElse(path);
      List<String> notes = lacking.computeIfAbsent(path, _ -> new ArrayList<>());
      whole.put(
          path,
          copy.omitted()
              .refill(
                  path,
                  copy.content(path),
                  present.content(now).orElse(new byte[0]),
                  factors,
                  notes));
    }
    return copy.with(whole);
  }

  /** As {@link #run}, as a task, which fails if a file was skipped. */
  public void runLogged(SavedFiles copy, RestoreSelection selection, Progress log)
      throws IOException {
    List<String> actions =
        run(
                copy,
                selection,
                file -> {
                  if (file.matters()) {
                    file.lines().forEach(log::line);
                  }
                })
            .stream()
            .map(RestoredFile::action)
            .toList();
    int skipped = Collections.frequency(actions, RestoredFile.SKIP);
    log.line(
        "%d created, %d changed, %d kept, %d skipped"
            .formatted(
                Collections.frequency(actions, RestoredFile.CREATE),
                Collections.frequency(actions, RestoredFile.CHANGE),
                Collections.frequency(actions, RestoredFile.KEEP),
                skipped));
    if (skipped > 0) {
      throw new Refused(
          Message.of(
              "config-restore.incomplete",
              "not everything was restored: see the reasons above, then repeat the command"));
    }
  }

  /** A file follows those that it refers to, so that an interrupted run leaves a usable state. */
  private static int stage(String path) {
    if (path.equals(SharedFileMerge.RESOURCES)) {
      return 4;
    }
    if (path.startsWith("ha/")
        || Set.of(ReplicationJob.FILE, "remote-replication.cfg", "jobs.cfg", "vzdump.cron")
            .contains(path)) {
      return path.equals(DefaultsFile.PATH) ? 5 : 3;
    }
    if (GuestFile.of(path).isPresent()) {
      return 2;
    }
    return path.startsWith("priv/") ? 0 : 1;
  }
}
