package org.quorate.clusterfs.fuse;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;

/** The system calls a FUSE mount needs; results are -errno on failure, as in the kernel. */
final class Kernel {
  static final int EINTR = 4;
  static final int EAGAIN = 11;
  static final int ENODEV = 19;
  static final int ENOENT = 2;
  static final int EBUSY = 16;
  static final int ENOTCONN = 107;
  static final int MNT_DETACH = 2;
  private static final int O_RDWR = 2;
  private static final int O_DIRECTORY = 0x10000;
  private static final int O_CLOEXEC = 0x80000;
  private static final short POLLIN = 1;
  private static final long MS_NOSUID = 2;
  private static final long MS_NODEV = 4;

  private static final Linker LINKER = Linker.nativeLinker();
  private static final StructLayout STATE = Linker.Option.captureStateLayout();
  private static final VarHandle ERRNO =
      STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));
  private static final MethodHandle OPEN =
      call("open", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle CLOSE =
      call("close", FunctionDescriptor.of(JAVA_INT, JAVA_INT));

  // These run for each request. A pointer that is passed as a number needs no checks of its
  // segment.
  private static final MethodHandle READ =
      call("read", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG));
  private static final MethodHandle WRITE =
      withoutErrno("write", FunctionDescriptor.of(JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG));
  private static final MethodHandle POLL =
      withoutErrno("poll", FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_INT));

  private static final MethodHandle MOUNT =
      call("mount", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS));
  private static final MethodHandle UMOUNT =
      call("umount2", FunctionDescriptor.of(JAVA_INT, ADDRESS, JAVA_INT));
  private static final MethodHandle STRERROR =
      withoutErrno("strerror", FunctionDescriptor.of(ADDRESS, JAVA_INT));

  private Kernel() {}

  private static MethodHandle call(String name, FunctionDescriptor type) {
    return LINKER.downcallHandle(
        LINKER.defaultLookup().findOrThrow(name), type, Linker.Option.captureCallState("errno"));
  }

  private static MethodHandle withoutErrno(String name, FunctionDescriptor type) {
    return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), type);
  }

  /** A descriptor of /dev/fuse that children do not inherit. */
  static int openFuse() throws IOException {
    int fd = open("/dev/fuse", O_RDWR | O_CLOEXEC);
    if (fd < 0) {
      throw new IOException(
          "cannot open /dev/fuse ("
              + message(-fd)
              + "): load the kernel module with 'modprobe fuse' and run as root");
    }
    return fd;
  }

  /** 0 when the directory can be opened, else -errno; -ENOTCONN is a mount without its daemon. */
  static int probeDirectory(Path directory) {
    int fd = open(directory.toString(), O_DIRECTORY | O_CLOEXEC);
    if (fd >= 0) {
      close(fd);
      return 0;
    }
    return fd;
  }

  private static int open(String path, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      int fd = (int) OPEN.invokeExact(state, arena.allocateFrom(path), flags);
      return fd < 0 ? -errno(state) : fd;
    } catch (Throwable t) {
      throw impossible(t);
    }
  }

  static void close(int fd) {
    try (Arena arena = Arena.ofConfined()) {
      int ignored = (int) CLOSE.invokeExact(arena.allocate(STATE), fd);
    } catch (Throwable t) {
      throw impossible(t);
    }
  }

  static void mountFuse(int fd, Path target, String name) throws IOException {
    String options =
        "fd=" + fd + ",rootmode=40000,user_id=0,group_id=0,allow_other,default_permissions";
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      int result =
          (int)
              MOUNT.invokeExact(
                  state,
                  arena.allocateFrom(name),
                  arena.allocateFrom(target.toString()),
                  arena.allocateFrom("fuse"),
                  MS_NOSUID | MS_NODEV,
                  arena.allocateFrom(options));
      if (result != 0) {
        throw new IOException(
            "cannot mount " + target + ": " + message(errno(state)) + " (this needs root)");
      }
    } catch (IOException failed) {
      throw failed;
    } catch (Throwable t) {
      throw impossible(t);
    }
  }

  static int unmount(Path target, int flags) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = arena.allocate(STATE);
      int result = (int) UMOUNT.invokeExact(state, arena.allocateFrom(target.toString()), flags);
      return result < 0 ? -errno(state) : 0;
    } catch (Throwable t) {
      throw impossible(t);
    }
  }

  /** Native memory. Without C2, a byte buffer is much cheaper to access than its segment. */
  record Buffer(ByteBuffer bytes, long address) {
    static Buffer allocate(Arena arena, int size) {
      MemorySegment memory = arena.allocate(size, 8);
      return new Buffer(memory.asByteBuffer().order(ByteOrder.nativeOrder()), memory.address());
    }

    byte[] first(int count) {
      byte[] copy = new byte[count];
      bytes.get(0, copy);
      return copy;
    }
  }

  /**
   * One thread's buffers for {@code /dev/fuse}, so that a request and its reply allocate nothing.
   *
   * @param state where the C library's errno is kept
   * @param in the request
   * @param out the reply
   */
  record Buffers(MemorySegment state, Buffer in, Buffer out) {
    static Buffers allocate(Arena arena, int requestMax, int replyMax) {
      return new Buffers(
          arena.allocate(STATE),
          Buffer.allocate(arena, requestMax),
          Buffer.allocate(arena, replyMax));
    }
  }

  /** Blocks until a request arrives in {@code buffers.in}; its length, or -errno. */
  static int read(int fd, Buffers buffers) {
    Buffer in = buffers.in();
    try {
      long n =
          (long) READ.invokeExact(buffers.state(), fd, in.address(), (long) in.bytes().capacity());
      return n < 0 ? -errno(buffers.state()) : (int) n;
    } catch (Throwable t) {
      throw impossible(t);
    }
  }

  /** Whether {@link #read} would return at once. It overwrites {@code buffers.out}. */
  static boolean isReadable(int fd, Buffers buffers) {
    Buffer pollfd = buffers.out();
    pollfd.bytes().putInt(0, fd).putShort(4, POLLIN);
    try {
      return (int) POLL.invokeExact(pollfd.address(), 1L, 0) != 0;
    } catch (Throwable t) {
      throw impossible(t);
    }
  }

  /**
   * Writes one complete reply or notification to the kernel, through {@code out} if it fits. That
   * fails only if the kernel no longer has the request or the node.
   */
  static void write(int fd, ByteBuffer reply, Buffer out) {
    int count = reply.remaining();
    if (count > out.bytes().capacity()) {
      try (Arena arena = Arena.ofConfined()) {
        write(fd, reply, Buffer.allocate(arena, count));
      }
      return;
    }
    out.bytes().put(0, reply, reply.position(), count);
    try {
      long unused = (long) WRITE.invokeExact(fd, out.address(), (long) count);
    } catch (Throwable t) {
      throw impossible(t);
    }
  }

  static String message(int errno) {
    try {
      return ((MemorySegment) STRERROR.invokeExact(errno)).reinterpret(256).getString(0);
    } catch (Throwable t) {
      throw impossible(t);
    }
  }

  private static int errno(MemorySegment state) {
    return (int) ERRNO.get(state, 0L);
  }

  private static IllegalStateException impossible(Throwable t) {
    return new IllegalStateException("cannot invoke a system call", t);
  }
}
