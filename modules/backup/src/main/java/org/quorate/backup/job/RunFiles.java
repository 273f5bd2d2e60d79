package org.quorate.backup.job;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.quorate.model.NodeName;
import org.quorate.model.json.StoredJson;
import org.quorate.tree.Tree;
import tools.jackson.core.JacksonException;

/** {@code priv/backup-runs/NODE.json}: each node's part in the latest run of every backup job. */
record RunFiles(Tree tree) {
  private static final String DIRECTORY = "priv/backup-runs";
  private static final String SUFFIX = ".json";

  /**
   * A node's part in a run. Times are seconds since 1970.
   *
   * @param localTime when the run was due, in the node's time zone
   * @param until when the node stops expecting guests
   * @param busy whether it has a task for the job
   * @param owed the selected guests without a result, with their nodes when the run was due
   * @param active the guests that it is backing up
   * @param done the guests that have a result from this node
   * @param unreported the results of its tasks that have not ended
   * @param schedule the job's, at {@code handled}; empty text in older files
   * @param handled until when the node has missed no run
   */
  record Part(
      String localTime,
      long due,
      long until,
      boolean busy,
      Map<Integer, String> owed,
      Set<Integer> active,
      Set<Integer> done,
      List<BackupReport.GuestResult> unreported,
      String schedule,
      Long handled) {
    Part {
      Objects.requireNonNull(localTime);
      schedule = Objects.requireNonNullElse(schedule, "");
      handled = Objects.requireNonNullElse(handled, due);
      owed = Map.copyOf(owed);
      active = Set.copyOf(active);
      done = Set.copyOf(done);
      unreported = List.copyOf(Objects.requireNonNullElse(unreported, List.of()));
    }
  }

  /** The parts by job ID. */
  record Content(Map<String, Part> jobs) {
    Content {
      jobs = Map.copyOf(jobs);
    }
  }

  /** A damaged file counts as empty: a second backup is better than none. */
  static Map<String, Part> parse(String text) {
    try {
      Content content = StoredJson.read(text, Content.class);
      return content == null ? Map.of() : content.jobs();
    } catch (JacksonException damaged) {
      return Map.of();
    }
  }

  Map<NodeName, Map<String, Part>> read() throws IOException {
    Map<NodeName, Map<String, Part>> all = new HashMap<>();
    for (String name : tree.list(DIRECTORY)) {
      Optional<NodeName> node = NodeName.of(name.replace(SUFFIX, ""));
      if (name.endsWith(SUFFIX) && node.isPresent()) {
        all.put(node.get(), parse(tree.read(DIRECTORY + "/" + name).orElse("")));
      }
    }
    return all;
  }

  void write(NodeName node, Map<String, Part> jobs) throws IOException {
    tree.directories(DIRECTORY);
    tree.write(DIRECTORY + "/" + node + SUFFIX, StoredJson.text(new Content(jobs)) + "\n");
  }
}
