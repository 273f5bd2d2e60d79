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
 * Which of this node's guests somebody's operation has locked. An operation ends with its host, so
 * the locks that are there when the HA manager first looks after a boot are of operations that are
 * over: they keep nobody from starting the guests.
 */
final class LockedGuests {
  /** No value of a configuration. */
  private static final String BEING_READ = "\n";

  private final HaFiles files;
  private final NodeName self;
  private final Path record;

  /** What is known by the files' paths, until they change. */
  private final Map<String, String> locks = new ConcurrentHashMap<>();

  /**
   * @param record names the locks from before the boot; it survives this process but not a reboot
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
   * The locked ones among these.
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

  /** What changes while it is read is read again the next time. */
  private String lock(String path) throws IOException {
    String known = locks.putIfAbsent(path, BEING_READ);
    if (known != null && !known.equals(BEING_READ)) {
      return known;
    }
    String lock = GuestText.lock(files.tree().read(path).orElse(""));
    locks.replace(path, BEING_READ, lock);
    return lock;
  }

  /** One that was unlocked since counts when it is locked again. */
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
