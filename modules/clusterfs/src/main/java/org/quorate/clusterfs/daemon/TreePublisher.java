package org.quorate.clusterfs.daemon;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.quorate.clusterfs.FileChange;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.fuse.FuseMount;

/** Publishes states of the tree through the mount, so that the kernel invalidates its cache. */
final class TreePublisher {
  private final FuseMount mount;
  private boolean writable;

  TreePublisher(FuseMount mount) {
    this.mount = mount;
  }

  /** All file modes change when the tree becomes writable or read-only. */
  void publish(View next, List<FileChange> changes, Runnable publish) {
    boolean now = next.info().durability().writable();
    if (now != writable) {
      writable = now;
      mount.publishAll(publish);
      return;
    }
    if (changes.isEmpty()) {
      publish.run();
      return;
    }
    Set<String> paths = new LinkedHashSet<>();
    changes.forEach(change -> paths.add(change.path()));
    mount.publish(paths, publish);
  }
}
