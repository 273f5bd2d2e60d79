package org.quorate.ha.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.quorate.ha.files.HaFiles;
import org.quorate.ha.situation.GuestText;
import org.quorate.ha.status.GuestLock;
import org.quorate.model.NodeName;
import org.quorate.model.ServiceId;
import org.quorate.model.io.ReadLimit;

/**
 * Tracks which of this node's guests are locked by an operation. Operations do not survive a
 * reboot, so locks found at the HA manager's first check after boot are stale and do not prevent a
 * start.
 */
final class LockedGuests {
  /** A marker that cannot occur as a configuration value. */
  private static final String BEING_READ = "\n";

  private final HaFiles files;
  private final NodeName self;
  private final Path record;

  /** Cached lock values by configuration path, until the file changes. */
  private final Map<String, String> locks = new ConcurrentHashMap<>();

  /**
   * @param record the file that lists the locks from before the boot; it survives this process but
   *     not a reboot
   */
  LockedGuests(HaFiles files, NodeName self, Path record) {
    this.files = files;
    this.self = self;
    this.record = record;
  }

  /** A file changed; an empty path means that any may have. */
  void changed(String path) {
    if (path.isEmpty()) {
      locks.clear();
    } else {
      locks.remove(path);
    }
  }

  /**
   * Returns the locked services among these.
   *
   * @param own services whose configuration is on this node
   */
  Set<ServiceId> among(Set<ServiceId> own) throws IOException {
    Map<ServiceId, String> found = new TreeMap<>();
    for (ServiceId sid : own) {
      String lock = lock(HaFiles.guestPath(sid, self));
      if (GuestLock.isOfAnOperation(lock)) {
        found.put(sid, lock);
      }
    }
    Set<String> over = over(found);
    found.entrySet().removeIf(entry -> over.contains(line(entry)));
    return Set.copyOf(found.keySet());
  }

  /** A file that changes while it is being read is re-read on the next call. */
  private String lock(String path) throws IOException {
    String known = locks.putIfAbsent(path, BEING_READ);
    if (known != null && !known.equals(BEING_READ)) {
      return known;
    }
    String lock = GuestText.lock(files.tree().read(path).orElse(""));
    locks.replace(path, BEING_READ, lock);
    return lock;
  }

  /**
   * The stale locks. A guest that has since been unlocked counts as locked when it is locked again.
   */
  private Set<String> over(Map<ServiceId, String> found) throws IOException {
    Set<String> now = new HashSet<>();
    found.entrySet().forEach(entry -> now.add(line(entry)));
    if (Files.exists(record)) {
      Set<String> before = new HashSet<>(ReadLimit.DEFAULT.readLines(record));
      if (now.containsAll(before)) {
        return before;
      }
      now.retainAll(before);
    }
    Files.createDirectories(record.toAbsolutePath().getParent());
    Files.write(record, now);
    return now;
  }

  private static String line(Map.Entry<ServiceId, String> locked) {
    return locked.getKey() + " " + locked.getValue();
  }
}
