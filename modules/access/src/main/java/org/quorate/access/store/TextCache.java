package org.quorate.access.store;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.quorate.model.tree.Tree;

/**
 * Texts of files in /etc/pve, kept from one change of the tree to the next. The cluster file system
 * tells of each within a millisecond; while it does not, every text is read anew.
 */
final class TextCache {
  private final Tree tree;

  /**
   * What was read since the last change; another map after each, so that who read before it leaves
   * nothing behind. Null while nobody tells of changes.
   */
  private volatile @Nullable Map<String, Optional<String>> texts;

  TextCache(Tree tree) {
    this.tree = tree;
  }

  /** Changes are reported from now on, so texts may be cached. */
  synchronized void enable() {
    texts = new ConcurrentHashMap<>();
  }

  /** Changes are no longer reported. */
  synchronized void disable() {
    texts = null;
  }

  /** Something changed: the next reader reads the file again. */
  synchronized void invalidate() {
    if (texts != null) {
      texts = new ConcurrentHashMap<>();
    }
  }

  /** The file's text; empty when there is no such file. */
  Optional<String> read(String path) throws IOException {
    Map<String, Optional<String>> now = texts;
    if (now == null) {
      return tree.read(path);
    }
    Optional<String> known = now.get(path);
    if (known == null) {
      known = tree.read(path);
      now.put(path, known);
    }
    return known;
  }
}
