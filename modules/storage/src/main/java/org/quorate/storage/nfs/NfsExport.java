package org.quorate.storage.nfs;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.storage.Storage;

/** A connection to an exported directory, for one thread. Paths are relative to it. */
final class NfsExport implements AutoCloseable {
  private static final int TIMEOUT_MS = 10_000;
  private static final int ENOENT = 2;
  private static final int EEXIST = 17;
  private static final int ENOTDIR = 20;
  private static final int ENOTEMPTY = 39;
  private static final int O_EXCL = 0200;

  /** Large enough for a struct nfs_stat_64 or statvfs, which are read as 64-bit words. */
  private static final int STRUCT_BYTES = 256;

  private static final int INODE_WORD = 1;
  private static final int SIZE_WORD = 7;
  private static final int TEXT_MAX = 4096;

  @SuppressWarnings("MustBeClosedChecker") // close() frees the arena
  private final Arena arena = Arena.ofConfined();

  private final MemorySegment context =
      (MemorySegment) Libnfs.call("nfs_init_context", ADDRESS, List.of());

  /** Work that uses a connection. */
  interface Work<T> {
    T run(NfsExport export) throws IOException;
  }

  private NfsExport() {}

  /**
   * Connects, runs the work and disconnects, on a platform thread: a hung server would otherwise
   * pin one of the few carriers of virtual threads.
   */
  static <T> T with(String server, String directory, Work<T> work) throws IOException {
    return Uninterruptible.get(
        Thread.ofPlatform().daemon(),
        () -> {
          try (NfsExport export = new NfsExport()) {
            export.call("nfs_set_timeout", JAVA_INT, TIMEOUT_MS);
            export.call("nfs_set_autoreconnect", JAVA_INT, 0);
            export.call("nfs_set_dircache", JAVA_INT, 0);
            if ((int) export.call("nfs_mount", JAVA_INT, server, directory) < 0) {
              throw new IOException(
                  server + ":" + directory + " cannot be used with NFS 3: " + export.error());
            }
            return work.run(export);
          }
        });
  }

  private Object call(String function, ValueLayout result, Object... arguments) {
    List<Object> all = new ArrayList<>(List.of(context));
    for (Object argument : arguments) {
      all.add(argument instanceof String text ? arena.allocateFrom(text) : argument);
    }
    return Libnfs.call(function, result, all);
  }

  private String error() {
    return text((MemorySegment) call("nfs_get_error", ADDRESS));
  }

  private static String text(MemorySegment pointer) {
    return pointer.address() == 0 ? "" : pointer.reinterpret(TEXT_MAX).getString(0);
  }

  private int checked(String function, Object... arguments) throws IOException {
    int result = (int) call(function, JAVA_INT, arguments);
    if (result >= 0) {
      return result;
    }
    String path = String.valueOf(arguments[0]);
    throw switch (-result) {
      case ENOENT, ENOTDIR -> new NoSuchFileException(path);
      case EEXIST -> new FileAlreadyExistsException(path);
      case ENOTEMPTY -> new DirectoryNotEmptyException(path);
      default -> new IOException(error());
    };
  }

  /** The sorted names, without hidden ones; empty if the directory does not exist. */
  List<String> names(String directory) throws IOException {
    MemorySegment out = arena.allocate(ADDRESS);
    try {
      checked("nfs_opendir", "/" + directory, out);
    } catch (NoSuchFileException none) {
      return List.of();
    }
    MemorySegment open = out.get(ADDRESS, 0);
    List<String> names = new ArrayList<>();
    while (call("nfs_readdir", ADDRESS, open) instanceof MemorySegment entry
        && entry.address() != 0) {
      // struct nfsdirent begins with the next pointer and the name.
      names.add(text(entry.reinterpret(2 * ADDRESS.byteSize()).getAtIndex(ADDRESS, 1)));
    }
    call("nfs_closedir", JAVA_INT, open);
    return names.stream().filter(name -> !name.startsWith(".")).sorted().toList();
  }

  long size(String file) throws IOException {
    return stat(file).getAtIndex(JAVA_LONG, SIZE_WORD);
  }

  long inode(String file) throws IOException {
    return stat(file).getAtIndex(JAVA_LONG, INODE_WORD);
  }

  private MemorySegment stat(String file) throws IOException {
    MemorySegment stat = arena.allocate(STRUCT_BYTES, Long.BYTES);
    checked("nfs_stat64", "/" + file, stat);
    return stat;
  }

  /** Reads up to this many bytes from the start of a file. */
  byte[] head(String file, long bytes) throws IOException {
    MemorySegment out = arena.allocate(ADDRESS);
    checked("nfs_open", "/" + file, 0, out);
    try {
      MemorySegment read = arena.allocate(bytes);
      return read.asSlice(0, checked("nfs_pread", out.get(ADDRESS, 0), 0L, bytes, read))
          .toArray(JAVA_BYTE);
    } finally {
      call("nfs_close", JAVA_INT, out.get(ADDRESS, 0));
    }
  }

  /**
   * Creates an empty file exclusively, with its parent directories.
   *
   * @throws FileAlreadyExistsException for all but one of concurrent callers
   */
  void create(String file) throws IOException {
    for (int slash = file.indexOf('/'); slash > 0; slash = file.indexOf('/', slash + 1)) {
      try {
        checked("nfs_mkdir", "/" + file.substring(0, slash));
      } catch (FileAlreadyExistsException there) {
        continue;
      }
    }
    MemorySegment out = arena.allocate(ADDRESS);
    checked("nfs_create", "/" + file, O_EXCL, 0640, out);
    checked("nfs_close", out.get(ADDRESS, 0));
  }

  /** Replaces an existing file of the new name. */
  void rename(String from, String to) throws IOException {
    checked("nfs_rename", "/" + from, "/" + to);
  }

  /** Removes a file if it exists, and its directory if that becomes empty. */
  void remove(String file) throws IOException {
    try {
      checked("nfs_unlink", "/" + file);
    } catch (NoSuchFileException gone) {
      // Its directory may still exist.
    }
    try {
      checked("nfs_rmdir", "/" + file.substring(0, file.lastIndexOf('/')));
    } catch (NoSuchFileException | DirectoryNotEmptyException stays) {
      // Other disks remain in it.
    }
  }

  Storage.Space space() throws IOException {
    MemorySegment statvfs = arena.allocate(STRUCT_BYTES, Long.BYTES);
    checked("nfs_statvfs", "/", statvfs);
    long[] words = statvfs.toArray(JAVA_LONG); // bsize, frsize, blocks, bfree, bavail
    return new Storage.Space(
        words[1] * words[2], words[1] * (words[2] - words[3]), words[1] * words[4]);
  }

  @Override
  public void close() {
    call("nfs_destroy_context", JAVA_INT);
    arena.close();
  }
}
