package org.quorate.clusterfs.fuse;

import java.util.Collection;
import java.util.Optional;
import org.quorate.clusterfs.Attributes;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.PveTree;

/**
 * Open files, including those that were removed or replaced meanwhile. As on any file system, a
 * process that has one open still sees its complete content.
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

  /** Opens the file currently at a path, and returns the handle. */
  long open(String path) throws FsException {
    return open(path, tree.attributes(path).inode());
  }

  /**
   * Opens the file of a node, or its replacement, and returns the handle.
   *
   * @throws FsException ENOENT if it is gone or has another type
   */
  long open(long node) throws FsException {
    String path = nodes.pathToOpen(node);
    Attributes now = tree.attributes(path);
    if (!nodes.is(node, now.kind())) {
      throw new FsException(Errno.ENOENT, path);
    }
    return open(path, now.inode());
  }

  private long open(String path, long inodeBefore) throws FsException {
    long inode = inodeBefore;
    while (true) {
      byte[] content = tree.read(path);
      long inodeAfter = tree.attributes(path).inode();
      if (inodeAfter == inode) {
        return handles.add(new Handles.Open.File(inode, content));
      }
      inode = inodeAfter;
    }
  }

  /**
   * The file's current content. A removed or replaced file keeps its last content, and a virtual
   * file its content at open, so that a reader never gets half of the old file and half of the new.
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
   * The attributes that a file had when it was unlinked. For a directory they are kept only if it
   * was removed on this node; otherwise the kernel may still cache its name and would assume that
   * it exists.
   */
  Optional<Attributes> lastAttributes(long node) {
    return nodes
        .last(node)
        .filter(last -> last.kind() == Attributes.Kind.FILE || nodes.isNameless(node));
  }

  /** Saves the open files at these paths, which are about to change and may be removed. */
  void remember(Collection<String> paths) {
    for (String path : paths) {
      if (nodes.known(path)) {
        try {
          Attributes now = tree.attributes(path);
          nodes.remember(path, now);
          // Virtual files all have inode 0, and keep their content at open.
          if (now.kind() == Attributes.Kind.FILE && now.inode() != 0) {
            handles.remember(now.inode(), tree.read(path));
          }
        } catch (FsException notThere) {
          continue; // the last saved content is kept
        }
      }
    }
  }

  /** Called after the change: drops the saved content of files that still exist. */
  void settle(Collection<String> paths) {
    for (String path : paths) {
      if (nodes.known(path)) {
        try {
          nodes.settle(path, tree.attributes(path).inode());
        } catch (FsException gone) {
          continue; // the saved content is kept
        }
      }
    }
  }
}
