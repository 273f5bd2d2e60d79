package org.quorate.clusterfs.fuse;

import org.quorate.clusterfs.Errno;
import org.quorate.clusterfs.FsException;

/** Answers INIT, in which the kernel and the daemon agree on the protocol's version and limits. */
final class Handshake {
  private static final int PROTOCOL_MAJOR = 7;
  private static final int PROTOCOL_MINOR = 31;
  private static final int INIT_REPLY = 64;
  private static final int MAX_READAHEAD = 128 << 10;
  private static final int BIG_WRITES = 1 << 5;
  private static final int PARALLEL_DIROPS = 1 << 18;
  private static final int MAX_PAGES = 1 << 22;

  /**
   * More pages than a WRITE fills; otherwise a write from a buffer that is not page-aligned is
   * shortened.
   */
  private static final int REQUEST_PAGES = 64;

  private static final int MAX_BACKGROUND = 64;

  private Handshake() {}

  static Reply answer(Request request, KernelCache cache) throws FsException {
    int major = request.u32();
    int minor = request.u32();
    int readahead = request.u32();
    int offered = request.u32();
    if (major < PROTOCOL_MAJOR || (major == PROTOCOL_MAJOR && minor < PROTOCOL_MINOR)) {
      throw new FsException(Errno.EINVAL, "a kernel with FUSE protocol " + major + "." + minor);
    }
    cache.speaks(minor);
    return Reply.ok(request, INIT_REPLY)
        .u32(PROTOCOL_MAJOR)
        .u32(PROTOCOL_MINOR)
        .u32(Math.min(readahead, MAX_READAHEAD))
        .u32(offered & (BIG_WRITES | PARALLEL_DIROPS | MAX_PAGES))
        .u16(MAX_BACKGROUND)
        .u16(MAX_BACKGROUND * 3 / 4)
        .u32(FuseOperations.MAX_WRITE)
        .u32(1_000_000_000)
        .u16(REQUEST_PAGES)
        .zeros(INIT_REPLY - 30);
  }
}
