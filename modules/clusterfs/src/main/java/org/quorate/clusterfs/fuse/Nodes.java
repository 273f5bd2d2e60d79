package org.quorate.clusterfs.fuse;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.quorate.clusterfs.Attributes;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;

/**
 * Maps the kernel's node ids to paths. An id lives while the kernel holds lookups of it. When this
 * node removes or replaces a path, its id stays valid but maps to nothing, matching the kernel's
 * view. When another node does, the id still maps to the path.
 */
final class Nodes {
  static final long ROOT = 1;

  private static final class Node {
    final long id;
    final Attributes.Kind kind;

    /** Null once this node removed or replaced it. */
    @Nullable String path;

    /** The path at which this node replaced it, until the replacement is opened through this id. */
    @Nullable String replacedAt;

    /** The path's last attributes; set while it changes, and afterwards if the entry is gone. */
    @Nullable Attributes last;

    long lookups;

    Node(long id, String path, Attributes.Kind kind) {
      this.id = id;
      this.path = path;
      this.kind = kind;
    }
  }

  private final Map<Long, Node> byId = new HashMap<>();
  private final Map<String, Node> byPath = new HashMap<>();
  private long last = ROOT;

  Nodes() {
    Node root = new Node(ROOT, "", Attributes.Kind.DIRECTORY);
    root.lookups = 1;
    byId.put(ROOT, root);
    byPath.put("", root);
  }

  /**
   * @throws FsException ENOENT if the id's entry is gone
   */
  synchronized String path(long id) throws FsException {
    Node node = byId.get(id);
    String path = node == null ? null : node.path;
    if (path == null) {
      throw new FsException(Errno.ENOENT, "node " + id);
    }
    return path;
  }

  /**
   * As {@link #path}, for a process that looked a path up just before it was replaced: it opens the
   * replacement, as if it had come a moment later.
   */
  synchronized String pathToOpen(long id) throws FsException {
    Node node = byId.get(id);
    if (node != null && node.path == null && node.replacedAt != null) {
      node.path = node.replacedAt;
      node.replacedAt = null;
    }
    return path(id);
  }

  /** As {@link #path}, or where this node replaced it. */
  synchronized String pathOrReplacement(long id) throws FsException {
    Node node = byId.get(id);
    return node != null && node.replacedAt != null ? node.replacedAt : path(id);
  }

  String child(long parent, String name) throws FsException {
    String path = path(parent);
    return path.isEmpty() ? name : path + '/' + name;
  }

  /** The id of a path; 0 when the kernel does not know it. */
  synchronized long id(String path) {
    Node node = byPath.get(path);
    return node == null ? 0 : node.id;
  }

  /** All ids that the kernel knows. */
  synchronized List<Long> ids() {
    return List.copyOf(byId.keySet());
  }

  /** All paths that the kernel knows. */
  synchronized List<String> paths() {
    return List.copyOf(byPath.keySet());
  }

  /** Whether the kernel has this path's attributes from an earlier lookup. */
  synchronized boolean known(String path) {
    return byPath.containsKey(path);
  }

  /**
   * Whether the node has this type; another cluster node may have replaced it with a different
   * type.
   */
  synchronized boolean is(long id, Attributes.Kind kind) {
    Node node = byId.get(id);
    return node != null && node.kind == kind;
  }

  /** Whether the kernel has no name for it any more. */
  synchronized boolean isNameless(long id) {
    Node node = byId.get(id);
    return node != null && node.path == null;
  }

  /** The id for a path that was just seen to exist; increments its lookup count. */
  synchronized long looked(String path, Attributes.Kind kind) {
    Node node = byPath.get(path);
    if (node == null || node.kind != kind) {
      removed(path);
      node = new Node(++last, path, kind);
      byId.put(node.id, node);
      byPath.put(path, node);
    }
    node.lookups++;
    return node.id;
  }

  /** Returns whether the id has ended. */
  synchronized boolean forget(long id, long lookups) {
    Node node = byId.get(id);
    if (node == null || id == ROOT) {
      return false;
    }
    node.lookups -= lookups;
    if (node.lookups <= 0) {
      byId.remove(id);
      if (node.path != null) {
        byPath.remove(node.path, node);
      }
    }
    return node.lookups <= 0;
  }

  synchronized void removed(String path) {
    Node node = byPath.remove(path);
    if (node != null) {
      node.path = null;
    }
  }

  /** Only files and empty directories are renamed, so no other path changes. */
  synchronized void renamed(String from, String to) {
    if (from.equals(to)) {
      return;
    }
    Node replaced = byPath.get(to);
    removed(to);
    if (replaced != null) {
      replaced.replacedAt = to;
    }
    Node node = byPath.remove(from);
    if (node != null) {
      node.path = to;
      node.last = null;
      byPath.put(to, node);
    }
  }

  /** Saves the attributes of a path that is about to change. */
  synchronized void remember(String path, Attributes now) {
    Node node = byPath.get(path);
    if (node != null) {
      node.last = now;
    }
  }

  /** The path has changed and holds this inode. */
  synchronized void settle(String path, long inode) {
    Node node = byPath.get(path);
    if (node != null && node.last != null && node.last.inode() == inode) {
      node.last = null;
    }
  }

  /** The node's attributes when it was removed or replaced. */
  synchronized Optional<Attributes> last(long id) {
    Node node = byId.get(id);
    return node == null ? Optional.empty() : Optional.ofNullable(node.last);
  }

  synchronized int size() {
    return byId.size();
  }
}
