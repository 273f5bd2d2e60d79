package org.quorate.clusterfs.fuse;

import java.util.Collection;
import java.util.Optional;
import org.quorate.clusterfs.Attributes;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.PveTree;

/**
 * Open files, also those that were removed or replaced meanwhile: whoever has one open goes on
 * seeing it whole, as on any file system.
 */
final class OpenFiles {
  private final PveTree tree;
  private final Nodes nodes;
  private final Handles handles;

  OpenFiles(PveTree tree, Nodes nodes, Handles handles) {
    this.tree = tree;
    this.nodes = nodes;
    this.handles = handles;
  }

  /** Opens what is at a path now; the handle's number. */
  long open(String path) throws FsException {
    while (true) {
      long inode = tree.attributes(path).inode();
      byte[] content = tree.read(path);
      if (tree.attributes(path).inode() == inode) {
        return handles.add(new Handles.Open.File(inode, content));
      }
    }
  }

  /**
   * The file as it is now; as it was last if it was removed or replaced, as it was when opened if
   * it is virtual: a reader must not get one half of the old file and one of the new.
   */
  byte[] content(long node, long handle) throws FsException {
    Handles.Open.File file = handles.get(handle) instanceof Handles.Open.File open ? open : null;
    try {
      String path = nodes.path(node);
      byte[] now = tree.read(path);
      long inode = tree.attributes(path).inode();
      if (file == null || (inode != 0 && inode == file.inode())) {
        return now;
      }
    } catch (FsException gone) {
      if (file == null) {
        throw gone;
      }
    }
    return file.last();
  }

  /**
   * The attributes a file had when its name went. A directory's only when it was removed on this
   * node: of others the kernel may still have the name, and would take it for there.
   */
  Optional<Attributes> lastAttributes(long node) {
    return nodes
        .last(node)
        .filter(last -> last.kind() == Attributes.Kind.FILE || nodes.isNameless(node));
  }

  /** These paths are about to change: what is there may be gone afterwards. */
  void remember(Collection<String> paths) {
    for (String path : paths) {
      if (nodes.known(path)) {
        try {
          Attributes now = tree.attributes(path);
          nodes.remember(path, now);
          if (now.kind() == Attributes.Kind.FILE) {
            handles.remember(now.inode(), tree.read(path));
          }
        } catch (FsException notThere) {
          continue; // what was there last stays remembered
        }
      }
    }
  }

  /** They have changed: of what is still there nothing needs to be kept. */
  void settle(Collection<String> paths) {
    for (String path : paths) {
      if (nodes.known(path)) {
        try {
          nodes.settle(path, tree.attributes(path).inode());
        } catch (FsException gone) {
          continue; // it stays remembered
        }
      }
    }
  }
}
