package org.quorate.clusterfs.fuse;

import java.util.ArrayList;
import java.util.List;
import org.quorate.clusterfs.Attributes;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.PveTree;

/** Open directories. Each lists the entries that it had when it was opened. */
final class Listings {
  private final PveTree tree;
  private final Handles handles;

  Listings(PveTree tree, Handles handles) {
    this.tree = tree;
    this.handles = handles;
  }

  /** Returns the handle. */
  long open(String path) throws FsException {
    List<Handles.Name> names = new ArrayList<>();
    int directory = Status.type(Attributes.Kind.DIRECTORY);
    names.add(new Handles.Name(".", Status.inode(path, tree.attributes(path)), directory));
    names.add(new Handles.Name("..", 1, directory));
    for (String name : tree.list(path)) {
      String child = path.isEmpty() ? name : path + '/' + name;
      try {
        Attributes a = tree.attributes(child);
        names.add(new Handles.Name(name, Status.inode(child, a), Status.type(a.kind())));
      } catch (FsException removedMeanwhile) {
        continue;
      }
    }
    return handles.add(new Handles.Open.Directory(List.copyOf(names)));
  }

  Reply read(Request request) throws FsException {
    long handle = request.u64();
    long offset = request.u64();
    int size = request.u32();
    if (!(handles.get(handle) instanceof Handles.Open.Directory directory)) {
      throw new FsException(Errno.EINVAL, "directory handle " + handle);
    }
    Reply reply = Reply.ok(request, Math.clamp(size, 0, FuseOperations.MAX_WRITE));
    List<Handles.Name> names = directory.names();
    for (int i = (int) Math.clamp(offset, 0, names.size()); i < names.size(); i++) {
      Handles.Name name = names.get(i);
      if (!reply.entry(name.name(), name.inode(), name.type(), i + 1)) {
        break;
      }
    }
    return reply;
  }
}
