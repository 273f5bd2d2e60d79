package org.quorate.linux.kernel;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An open directory, device or mount. What is done through it cannot be redirected by a later
 * rename or symbolic link. Sources: openat2(2), statx(2).
 */
public final class PathHandle implements AutoCloseable {
  private static final boolean ARM = "aarch64".equals(System.getProperty("os.arch"));

  public static final int READ = 0;
  public static final int READ_WRITE = 2;

  /** Fails with EBUSY for a block device that is mounted in any namespace. */
  public static final int EXCLUSIVE = 0x80;

  public static final int DIRECT = ARM ? 0x10000 : 0x4000;
  public static final int DIRECTORY = ARM ? 0x4000 : 0x10000;

  /** O_PATH: names the file without opening it. */
  public static final int LOCATION = 0x200000;

  static final int AT_FDCWD = -100;
  static final int AT_EMPTY_PATH = 0x1000;
  static final int O_CLOEXEC = 0x80000;
  private static final int AT_STATX_FORCE_SYNC = 0x2000;
  private static final int AT_STATX_DONT_SYNC = 0x4000;
  private static final int STATX_BASIC_STATS = 0x7ff;
  private static final int STATX_BTIME = 0x800;
  private static final int MAX_SECTOR_BYTES = 4096;
  private static final int STATX_BYTES = 256;
  private static final long SYS_OPENAT2 = 437;
  private static final long RESOLVE_NO_SYMLINKS = 0x04;
  private static final long RESOLVE_BENEATH = 0x08;
  private static final int RENAME_EXCHANGE = 2;
  private static final int LOCK_EXCLUSIVE_NOW = 2 | 4;

  private static final KernelCall CLOSE = new KernelCall("close");
  private static final KernelCall STATX = new KernelCall("statx");
  private static final KernelCall IOCTL = new KernelCall("ioctl");
  private static final KernelCall PREAD = new KernelCall("pread");
  private static final KernelCall FLOCK = new KernelCall("flock");
  private static final KernelCall SYNCFS = new KernelCall("syncfs");
  private static final KernelCall MKDIRAT = new KernelCall("mkdirat");
  private static final KernelCall RENAMEAT2 = new KernelCall("renameat2");
  private static final KernelCall FCHOWN = new KernelCall("fchown");
  private static final KernelCall FCHMOD = new KernelCall("fchmod");
  private static final KernelCall FREMOVEXATTR = new KernelCall("fremovexattr");

  private final int fd;
  private final String name;
  private final AtomicBoolean closed = new AtomicBoolean();

  /**
   * What statx(2) reports.
   *
   * @param mode the type and the permissions
   * @param fileSystem the device that holds the file, as {@code MAJOR:MINOR}
   * @param device the device that the file is, as {@code MAJOR:MINOR}
   */
  public record Status(int mode, int uid, int gid, long inode, String fileSystem, String device) {
    public boolean isBlockDevice() {
      return (mode & 0xf000) == 0x6000;
    }

    public boolean isRegularFile() {
      return (mode & 0xf000) == 0x8000;
    }

    /** The mode without the type. */
    public int permissions() {
      return mode & 0xfff;
    }

    public boolean isSameFile(Status other) {
      return inode == other.inode && fileSystem.equals(other.fileSystem);
    }
  }

  PathHandle(int fd, String name) {
    this.fd = fd;
    this.name = name;
  }

  /** Opens a path of the host. */
  public static PathHandle open(Path path, int flags) throws KernelException {
    return open(AT_FDCWD, path.toString(), path.toString(), flags, 0);
  }

  /** As {@link #open(Path, int)}; fails with ELOOP if any part is a symbolic link. */
  public static PathHandle openWithoutLinks(Path path, int flags) throws KernelException {
    return open(AT_FDCWD, path.toString(), path.toString(), flags, RESOLVE_NO_SYMLINKS);
  }

  /** Opens a relative path that stays below this directory and has no symbolic link. */
  public PathHandle below(String path, int flags) throws KernelException {
    return open(fd, path, name + "/" + path, flags, RESOLVE_NO_SYMLINKS | RESOLVE_BENEATH);
  }

  private static PathHandle open(int from, String path, String name, int flags, long resolve)
      throws KernelException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment how = arena.allocateFrom(JAVA_LONG, flags | O_CLOEXEC, 0, resolve);
      long text = arena.allocateFrom(path).address();
      return new PathHandle(
          KernelCall.SYSCALL.require(
              "open '" + name + "'", SYS_OPENAT2, from, text, how.address(), how.byteSize()),
          name);
    }
  }

  /** The cached status of a path, so that an unreachable file server does not block the call. */
  public static Status status(Path path) throws KernelException {
    return status(AT_FDCWD, path.toString(), path.toString());
  }

  public Status status() throws KernelException {
    return status(fd, "", name);
  }

  private static Status status(int from, String path, String name) throws KernelException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment statx = statx(arena, from, path, name, AT_STATX_DONT_SYNC);
      return new Status(
          statx.get(JAVA_INT, 28) & 0xffff,
          statx.get(JAVA_INT, 20),
          statx.get(JAVA_INT, 24),
          statx.get(JAVA_LONG, 32),
          statx.get(JAVA_INT, 136) + ":" + statx.get(JAVA_INT, 140),
          statx.get(JAVA_INT, 128) + ":" + statx.get(JAVA_INT, 132));
    }
  }

  /**
   * A word that changes when a file is written or removed: its size, its modification time and
   * whether it has a name. A network file system asks its server.
   */
  public static String version(Path path) throws KernelException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment statx =
          statx(arena, AT_FDCWD, path.toString(), path.toString(), AT_STATX_FORCE_SYNC);
      return "%s:%s:%s:%s"
          .formatted(
              statx.get(JAVA_LONG, 40),
              statx.get(JAVA_LONG, 112),
              statx.get(JAVA_INT, 120),
              statx.get(JAVA_INT, 16) > 0);
    }
  }

  /**
   * A word that tells a file from a later one of its name: its inode number and, where the file
   * system records it, its creation time, because inode numbers are reused. A network file system
   * asks its server.
   *
   * @return empty if there is no such file
   */
  public static Optional<String> identity(Path path) throws KernelException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment statx =
          statx(arena, AT_FDCWD, path.toString(), path.toString(), AT_STATX_FORCE_SYNC);
      String inode = Long.toUnsignedString(statx.get(JAVA_LONG, 32));
      boolean born = (statx.get(JAVA_INT, 0) & STATX_BTIME) != 0;
      return Optional.of(
          born ? inode + "-" + statx.get(JAVA_LONG, 80) + "." + statx.get(JAVA_INT, 88) : inode);
    } catch (KernelException failed) {
      if (failed.is(KernelException.ENOENT) || failed.is(KernelException.ESTALE)) {
        return Optional.empty();
      }
      throw failed;
    }
  }

  private static MemorySegment statx(Arena arena, int from, String path, String name, int sync)
      throws KernelException {
    MemorySegment statx = arena.allocate(STATX_BYTES, Long.BYTES);
    STATX.require(
        "read the status of '" + name + "'",
        from,
        arena.allocateFrom(path).address(),
        AT_EMPTY_PATH | sync,
        STATX_BASIC_STATS | STATX_BTIME,
        statx.address());
    return statx;
  }

  /** Creates a subdirectory; returns false if the name exists. */
  public boolean makeDirectory(String child, int mode) throws KernelException {
    try (Arena arena = Arena.ofConfined()) {
      int result = MKDIRAT.invoke(fd, arena.allocateFrom(child).address(), mode);
      if (result < 0 && result != -KernelException.EEXIST) {
        throw new KernelException("create '" + name + "/" + child + "'", -result);
      }
      return result == 0;
    }
  }

  /** Swaps two entries of this directory atomically. */
  public void exchange(String first, String second) throws KernelException {
    try (Arena arena = Arena.ofConfined()) {
      RENAMEAT2.require(
          "exchange '" + first + "' and '" + second + "' in '" + name + "'",
          fd,
          arena.allocateFrom(first).address(),
          fd,
          arena.allocateFrom(second).address(),
          RENAME_EXCHANGE);
    }
  }

  /** Sets the owner, then the permissions. */
  public void setAttributes(int uid, int gid, int mode) throws KernelException {
    FCHOWN.require("change the owner of '" + name + "'", fd, uid, gid);
    FCHMOD.require("change the mode of '" + name + "'", fd, mode);
  }

  /** Removes this directory's access and default ACLs, if it has any. */
  public void removeAcls() throws KernelException {
    try (Arena arena = Arena.ofConfined()) {
      for (String kind : List.of("access", "default")) {
        int errno =
            -FREMOVEXATTR.invoke(fd, arena.allocateFrom("system.posix_acl_" + kind).address());
        if (errno != 0 && errno != KernelException.ENODATA && errno != KernelException.EOPNOTSUPP) {
          throw new KernelException("remove the ACL of '" + name + "'", errno);
        }
      }
    }
  }

  /** ioctl(2) with a number as its argument; {@code action} completes "cannot … NAME". */
  public int control(String action, long request, long argument) throws KernelException {
    return IOCTL.require(action + " '" + name + "'", fd, request, argument);
  }

  /** ioctl(2) with a pointer to these bytes, which then hold what the kernel wrote there. */
  public void control(String action, long request, byte[] data) throws KernelException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(data.length, Long.BYTES);
      MemorySegment.copy(data, 0, buffer, JAVA_BYTE, 0, data.length);
      int unused = control(action, request, buffer.address());
      MemorySegment.copy(buffer, JAVA_BYTE, 0, data, 0, data.length);
    }
  }

  /** Reads with the alignment that {@link #DIRECT} needs. Bytes beyond the end are zero. */
  public byte[] readDirect(long offset, int length) throws KernelException {
    long skipped = offset % MAX_SECTOR_BYTES;
    long bytes = Math.ceilDiv(skipped + length, MAX_SECTOR_BYTES) * MAX_SECTOR_BYTES;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(bytes, MAX_SECTOR_BYTES);
      PREAD.require("read '" + name + "'", fd, buffer.address(), bytes, offset - skipped);
      return buffer.asSlice(skipped, length).toArray(JAVA_BYTE);
    }
  }

  /** Takes flock(2) until this handle is closed; returns false if another handle has it. */
  public boolean tryLock() throws KernelException {
    int result = FLOCK.invoke(fd, LOCK_EXCLUSIVE_NOW);
    if (result < 0 && result != -KernelException.EAGAIN) {
      throw new KernelException("lock '" + name + "'", -result);
    }
    return result == 0;
  }

  /** Writes all dirty pages of the file system, and reports failed writes. */
  public void syncFileSystem() throws KernelException {
    SYNCFS.require("flush the file system of '" + name + "'", fd);
  }

  /** The file descriptor's number, valid until the handle is closed. */
  public int descriptor() {
    return fd;
  }

  @Override
  public void close() {
    if (closed.compareAndSet(false, true)) {
      int unused = CLOSE.invoke(fd); // the descriptor is gone whatever the result
    }
  }

  @Override
  public String toString() {
    return name;
  }
}
