package org.quorate.ha.guestcalls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.quorate.model.ServiceId;
import org.quorate.model.io.DurableFile;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of the quorate-api tasks that were started and are not known to have finished. A restarted
 * daemon waits for them instead of starting them twice. Line format: {@code vm:100 /status/start
 * UPID…}.
 */
final class TaskRecord {
  private static final Logger LOG = LoggerFactory.getLogger(TaskRecord.class);

  /** Replaces the UPID of a task whose request got no response. */
  static final String UNKNOWN = "?";

  private record Key(String service, String action) implements Comparable<Key> {
    @Override
    public int compareTo(Key other) {
      int byService = service.compareTo(other.service);
      return byService != 0 ? byService : action.compareTo(other.action);
    }
  }

  private final Path file;

  /** Started tasks that are not known to have finished; mirrors the file. */
  private final Map<Key, String> tasks = new TreeMap<>();

  TaskRecord(Path file) {
    this.file = file;
    try {
      if (Files.exists(file)) {
        read(ReadLimit.DEFAULT.readString(file));
      }
    } catch (IOException unreadable) {
      LOG.warn("{}: {}", file, ErrorText.describe(unreadable));
    }
  }

  private void read(String text) {
    for (String line : text.lines().toList()) {
      String[] words = line.split(" ", -1);
      if (words.length == 3) {
        tasks.put(new Key(words[0], words[1]), words[2]);
      }
    }
  }

  synchronized Optional<String> of(ServiceId service, String action) {
    return Optional.ofNullable(tasks.get(new Key(service.toString(), action)));
  }

  /** Whether a request for a task of this guest got no response. */
  synchronized boolean isUnanswered(ServiceId service) {
    return tasks.entrySet().stream()
        .anyMatch(task ->
            task.getKey().service().equals(service.toString()) && task.getValue().equals(UNKNOWN));
  }

  /** Whether any task of these actions is open, except for those guests. */
  synchronized boolean any(Set<String> actions, Set<ServiceId> except) {
    List<String> ignored = except.stream().map(ServiceId::toString).toList();
    return tasks.keySet().stream()
        .anyMatch(key -> actions.contains(key.action()) && !ignored.contains(key.service()));
  }

  synchronized void begun(ServiceId service, String action, String upid) {
    tasks.put(new Key(service.toString(), action), upid);
    write();
  }

  synchronized void ended(ServiceId service, String action) {
    if (tasks.remove(new Key(service.toString(), action)) != null) {
      write();
    }
  }

  private void write() {
    try {
      DurableFile.writeUnsynced(
          file,
          tasks.entrySet().stream()
              .map(e -> e.getKey().service() + " " + e.getKey().action() + " " + e.getValue())
              .toList());

    } catch (IOException full) {
      LOG.warn(
          "{}: {}; the task cannot be resumed after a daemon restart",
          file,
          ErrorText.describe(full));
    }
  }
}
