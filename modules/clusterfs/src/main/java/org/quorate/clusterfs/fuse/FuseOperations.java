package org.quorate.clusterfs.fuse;

import java.time.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.quorate.clusterfs.Attributes;
import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;
import org.quorate.clusterfs.PveTree;
import org.quorate.clusterfs.View;
import org.quorate.clusterfs.wire.RawText;

/** The FUSE operations: each calls the tree and replies with the outcome. */
final class FuseOperations {
  /**
   * The largest WRITE: the size that pmxcfs sends in one message, so the cluster sees the same
   * chunks.
   */
  static final int MAX_WRITE = 128 << 10;

  private static final int ENTRY_REPLY = 128;
  private static final int ATTR_REPLY = 104;
  private static final int OPEN_REPLY = 16;
  private static final int FOPEN_DIRECT_IO = 1;
  private static final int O_EXCL = 0x80;
  private static final int O_TRUNC = 0x200;
  private static final int O_APPEND = 0x400;
  private static final int SET_MODE = 1;
  private static final int SET_UID = 2;
  private static final int SET_GID = 4;
  private static final int SET_SIZE = 8;
  private static final int SET_MTIME = 32;
  private static final int SET_MTIME_NOW = 256;
  private static final int ALL_PERMISSIONS = 07777;
  private static final int WRITE_BITS = 0200;

  private final PveTree tree;
  private final Supplier<View.Usage> usage;
  private final int gid;
  private final Clock clock;
  private final Nodes nodes;
  private final KernelCache cache;
  private final Handles handles = new Handles();
  private final OpenFiles files;
  private final Listings listings;
  private final FileNames names;
  private final RepeatedLookups repeated = new RepeatedLookups();

  FuseOperations(
      PveTree tree,
      Supplier<View.Usage> usage,
      int gid,
      Clock clock,
      Nodes nodes,
      KernelCache cache) {
    this.nodes = nodes;
    this.cache = cache;
    this.files = new OpenFiles(tree, nodes, handles);
    this.listings = new Listings(tree, handles);
    this.names = new FileNames(tree, nodes, cache, System::nanoTime);
    this.tree = tree;
    this.usage = usage;
    this.gid = gid;
    this.clock = clock;
  }

  /**
   * Call first for each request.
   *
   * @return whether it must go through {@link #answerAfterWaiting}, which may block
   */
  boolean receive(Request request) {
    names.heardFrom(request.requester());
    return request.opcode().mayBlock()
        || (request.opcode() == Opcode.GETATTR && names.isBlocked(request.node()));
  }

  /** As {@link #answer}, on a thread that may block. */
  Optional<Reply> answerAfterWaiting(Request request) {
    if (request.opcode() == Opcode.GETATTR) {
      try {
        names.awaitUnblocked(request.node());
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        return Optional.of(Reply.error(request, Errno.EIO));
      }
    }
    return answer(request);
  }

  /** The reply; empty for requests that have none. */
  Optional<Reply> answer(Request request) {
    return request.opcode().mayBlock()
        ? request.requester().calling(() -> answered(request))
        : answered(request);
  }

  private Optional<Reply> answered(Request request) {
    try {
      return switch (request.opcode()) {
        case INIT -> Optional.of(Handshake.answer(request, cache));
        case LOOKUP -> Optional.of(lookup(request));
        case GETATTR -> Optional.of(attributes(request));
        case SETATTR -> Optional.of(setAttributes(request));
        case READLINK -> Optional.of(readLink(request));
        case MKDIR -> Optional.of(mkdir(request));
        case CREATE -> Optional.of(create(request));
        case UNLINK, RMDIR -> Optional.of(remove(request));
        case RENAME -> Optional.of(rename(request, request.u64(), 0));
        case RENAME2 -> Optional.of(rename(request, request.u64(), request.u64()));
        case OPEN -> Optional.of(open(request));
        case READ -> Optional.of(read(request));
        case WRITE -> Optional.of(write(request));
        case OPENDIR -> Optional.of(openDirectory(request));
        case READDIR -> Optional.of(listings.read(request));
        case RELEASE, RELEASEDIR -> Optional.of(release(request));
        case STATFS -> Optional.of(Reply.usage(request, usage.get()));
        case LINK -> Optional.of(Reply.error(request, Errno.EPERM));
        case SYMLINK, MKNOD, OTHER -> Optional.of(Reply.error(request, Errno.ENOSYS));
        case DESTROY -> Optional.of(Reply.done(request));
        case FORGET -> forget(request.node(), request.u64());
        case BATCH_FORGET -> forgetMany(request);
        case INTERRUPT -> Optional.empty();
      };
    } catch (FsException refused) {
      return Optional.of(Reply.error(request, errno(request, refused.errno())));
    }
  }

  /**
   * The kernel assumes that a node that it holds exists. ESTALE makes it look the path up again,
   * whereas ENOENT would reach the caller although the path may only have been replaced.
   */
  private Errno errno(Request request, Errno errno) {
    if (errno == Errno.ENOENT && request.opcode().isOfNode()) {
      return repeated.gone(request.requester(), request.node());
    }
    repeated.failed(request.requester());
    return errno;
  }

  private Reply lookup(Request request) throws FsException {
    String path = nodes.child(request.node(), request.name());
    return entry(request, Reply.ok(request, ENTRY_REPLY), path);
  }

  /**
   * Replies with an entry. For a newly created inode the kernel would cache attributes that may
   * already be stale, so an unknown name gets no attribute caching and the kernel asks again.
   * Neither does a leased name: that request tells when the lease has started. A repeated lookup
   * gets no lease, so that the thread's next system call begins with a lookup of its own.
   */
  private Reply entry(Request request, Reply reply, String path) throws FsException {
    int moment = cache.moment();
    Attributes now = tree.attributes(path);
    Status status = Status.of(path, now, gid);
    boolean known = nodes.known(path);
    long node = nodes.looked(path, now.kind());
    if (request.opcode() == Opcode.CREATE) {
      names.created(node);
      repeated.ended(request.requester());
    } else if (!repeated.found(request.requester(), node, now.kind())
        && now.kind() == Attributes.Kind.FILE
        && names.lease(node, request.requester(), moment)) {
      return reply.entry(node, status, FileNames.LEASE, 0);
    }
    int seconds = known ? attributeSeconds(node, path, status, moment) : 0;
    return reply.entry(node, status, cache.nameLifetime(path, now.kind()), seconds);
  }

  private int attributeSeconds(long node, String path, Status status, int moment) {
    return names.isBlocked(node) ? 0 : cache.attributeSeconds(path, status, moment);
  }

  /**
   * The path of a node, if the entry there is still of the kind that the kernel expects.
   *
   * @throws FsException ENOENT if it is gone or has another type
   */
  private String standing(long node, String path) throws FsException {
    if (!nodes.is(node, tree.attributes(path).kind())) {
      throw new FsException(Errno.ENOENT, path);
    }
    return path;
  }

  /** Also serves fstat(2) of an unlinked file. */
  private Reply attributes(Request request) throws FsException {
    int moment = cache.moment();
    try {
      String path = nodes.path(request.node());
      Attributes now = tree.attributes(path);
      if (nodes.is(request.node(), now.kind())) {
        Status status = Status.of(path, now, gid);
        return Reply.ok(request, ATTR_REPLY)
            .attributes(status, attributeSeconds(request.node(), path, status, moment));
      }
    } catch (FsException gone) {
      if (gone.errno() != Errno.ENOENT && gone.errno() != Errno.ENOTDIR) {
        throw gone;
      }
    }
    if (names.isReachedByName(request.node())) {
      // A replaced file is never absent, and the kernel repeats a lookup only once.
      String path = nodes.pathOrReplacement(request.node());
      Attributes now = tree.attributes(standing(request.node(), path));
      return Reply.ok(request, ATTR_REPLY).attributes(Status.of(path, now, gid), 0);
    }
    Attributes last =
        files
            .lastAttributes(request.node())
            .orElseThrow(() -> new FsException(Errno.ENOENT, "node " + request.node()));
    return Reply.ok(request, ATTR_REPLY).attributes(Status.ofNameless(last, gid), 0);
  }

  private Reply setAttributes(Request request) throws FsException {
    String path = nodes.path(request.node());
    int valid = request.u32();
    long size = request.skip(12).u64();
    long mtime = request.skip(16).u64();
    int mode = request.skip(20).u32();
    int uid = request.skip(4).u32();
    int newGid = request.u32();
    Attributes now = tree.attributes(path);
    if ((valid & SET_MODE) != 0 && (mode & ALL_PERMISSIONS) != writable(now)) {
      throw new FsException(Errno.EPERM, path);
    }
    if (((valid & SET_UID) != 0 && uid != 0) || ((valid & SET_GID) != 0 && newGid != gid)) {
      throw new FsException(Errno.EPERM, path);
    }
    if ((valid & SET_SIZE) != 0) {
      tree.write(path, fileOffset(path, size), new byte[0], true);
    } else if ((valid & SET_MTIME) != 0) {
      boolean toNow = (valid & SET_MTIME_NOW) != 0;
      tree.setTimes(path, toNow ? clock.instant().getEpochSecond() : mtime);
    }
    return attributes(request);
  }

  /** The only mode that a path may be given: the one it has while the node is quorate. */
  private static int writable(Attributes attributes) {
    return attributes.mode() | WRITE_BITS;
  }

  private static int fileOffset(String path, long offset) throws FsException {
    if (offset < 0 || offset > Integer.MAX_VALUE) {
      throw new FsException(Errno.EFBIG, path);
    }
    return (int) offset;
  }

  private Reply readLink(Request request) throws FsException {
    byte[] target = RawText.encode(tree.readLink(nodes.path(request.node())));
    return Reply.ok(request, target.length).bytes(target, 0, target.length);
  }

  private Reply mkdir(Request request) throws FsException {
    String path = nodes.child(request.node(), request.skip(8).name());
    tree.mkdir(path);
    return entry(request, Reply.ok(request, ENTRY_REPLY), path);
  }

  private Reply create(Request request) throws FsException {
    int flags = request.u32();
    String path = nodes.child(request.node(), request.skip(12).name());
    try {
      tree.create(path);
    } catch (FsException failed) {
      // Another node created the file since the kernel's lookup: open(2) without O_EXCL opens it.
      // But a duplicate guest configuration also yields EEXIST, and has nothing at its path to
      // open.
      if ((flags & O_EXCL) != 0 || failed.errno() != Errno.EEXIST || !exists(path)) {
        throw failed;
      }
      if ((flags & O_TRUNC) != 0) {
        tree.write(
            path, 0, new byte[0], true); // the kernel does not truncate a file opened by CREATE
      }
    }
    long handle = files.open(path);
    try {
      return entry(request, Reply.ok(request, ENTRY_REPLY + OPEN_REPLY), path)
          .u64(handle)
          .u32(FOPEN_DIRECT_IO)
          .u32(0);
    } catch (FsException removedMeanwhile) {
      handles.remove(handle);
      throw removedMeanwhile;
    }
  }

  private boolean exists(String path) {
    try {
      tree.attributes(path);
      return true;
    } catch (FsException gone) {
      return false;
    }
  }

  private Reply remove(Request request) throws FsException {
    String path = nodes.child(request.node(), request.name());
    tree.delete(path);
    nodes.removed(path);
    return Reply.done(request);
  }

  /** Flags (exchange, no-replace) cannot be kept across nodes: EINVAL, as rename(2) says. */
  private Reply rename(Request request, long newParent, long flags) throws FsException {
    if (flags != 0) {
      throw new FsException(Errno.EINVAL, "rename with flags " + flags);
    }
    String from = nodes.child(request.node(), request.name());
    String to = nodes.child(newParent, request.name());
    tree.rename(from, to);
    names.renamed(from, to);
    return Reply.done(request);
  }

  private Reply open(Request request) throws FsException {
    long node = request.node();
    names.opening(node);
    try {
      long handle = files.open(node);
      repeated.ended(request.requester());
      return Reply.ok(request, OPEN_REPLY).u64(handle).u32(FOPEN_DIRECT_IO).u32(0);
    } catch (FsException gone) {
      names.closed(node);
      throw gone;
    }
  }

  private Reply read(Request request) throws FsException {
    long handle = request.u64();
    long offset = request.u64();
    int size = request.u32();
    byte[] content = files.content(request.node(), handle);
    int from = (int) Math.min(Math.max(offset, 0), content.length);
    int count = Math.min(Math.max(size, 0), content.length - from);
    return Reply.ok(request, count).bytes(content, from, count);
  }

  private Reply write(Request request) throws FsException {
    String path = nodes.path(request.node());
    long offset = request.skip(8).u64();
    int size = request.u32();
    int flags = request.skip(12).u32();
    byte[] bytes = request.skip(4).bytes(size);
    // With O_APPEND the kernel's offset is where it believes the end to be.
    int written =
        (flags & O_APPEND) != 0
            ? tree.append(path, bytes)
            : tree.write(path, fileOffset(path, offset), bytes, false);
    return Reply.ok(request, 8).u32(written).u32(0);
  }

  private Reply openDirectory(Request request) throws FsException {
    String path = standing(request.node(), nodes.path(request.node()));
    return Reply.ok(request, OPEN_REPLY).u64(listings.open(path)).u32(0).u32(0);
  }

  private Reply release(Request request) throws FsException {
    handles.remove(request.u64());
    names.closed(request.node());
    return Reply.done(request);
  }

  private Optional<Reply> forget(long node, long lookups) {
    if (nodes.forget(node, lookups)) {
      names.forgotten(node);
    }
    return Optional.empty();
  }

  private Optional<Reply> forgetMany(Request request) throws FsException {
    int count = request.u32();
    request.skip(4);
    for (int i = 0; i < count; i++) {
      var unused = forget(request.u64(), request.u64());
    }
    return Optional.empty();
  }

  /** As {@link FuseMount#publish}. */
  void publish(Collection<String> paths, Runnable publish) {
    files.remember(paths);
    names.publish(paths, () -> cache.publish(paths, publish));
    files.settle(paths);
  }

  /** As {@link FuseMount#publishAll}. */
  void publishAll(Runnable publish) {
    List<String> paths = nodes.paths();
    files.remember(paths);
    names.publishAll(() -> cache.publishAll(publish));
    files.settle(paths);
  }

  /** The number of ids that the kernel holds; for tests of FORGET handling. */
  int knownNodes() {
    return nodes.size();
  }
}
