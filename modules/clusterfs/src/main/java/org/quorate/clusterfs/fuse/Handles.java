package org.quorate.clusterfs.fuse;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The open files and directories, by the handle that the kernel repeats with each use. */
final class Handles {
  /** One name of a listing. */
  record Name(String name, long inode, int type) {}

  /** An open file or directory. */
  sealed interface Open {
    /** A file; another one may have taken its path since. */
    final class File implements Open {
      private final long inode;

      /** Its content, for readers after it was removed or replaced; set before each change. */
      private volatile byte[] last;

      File(long inode, byte[] atOpen) {
        this.inode = inode;
        this.last = atOpen;
      }

      long inode() {
        return inode;
      }

      byte[] last() {
        return last;
      }
    }

    record Directory(List<Name> names) implements Open {}
  }

  private final Map<Long, Open> open = new ConcurrentHashMap<>();
  private final AtomicLong last = new AtomicLong();

  long add(Open handle) {
    long number = last.incrementAndGet();
    open.put(number, handle);
    return number;
  }

  @Nullable Open get(long number) {
    return open.get(number);
  }

  void remove(long number) {
    open.remove(number);
  }

  /** Saves the content of the file with this inode, which is about to be changed or removed. */
  void remember(long inode, byte[] content) {
    for (Open each : open.values()) {
      if (each instanceof Open.File file && file.inode == inode) {
        file.last = content;
      }
    }
  }
}
