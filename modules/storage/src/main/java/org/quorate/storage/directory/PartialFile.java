package org.quorate.storage.directory;

import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.linux.process.Fsync;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.ImportVolumes;

/**
 * A file that is being received. It has a hidden name until it is complete, and is deleted if
 * closed earlier. The next {@link #sweep} removes the files of a daemon that crashed.
 */
public final class PartialFile implements Closeable {
  /** The name identifies the writing process, so that orphaned files can be detected. */
  private static final Pattern HIDDEN =
      Pattern.compile("\\.incoming-([^-].*)-([0-9]+)-([0-9]+)-[0-9]+");

  private static final AtomicLong COUNT = new AtomicLong();

  private final VolumeId id;
  private final Path target;
  private final Path hidden;
  private final FileChannel channel;

  private PartialFile(VolumeId id, Path target, Path hidden, FileChannel channel) {
    this.id = id;
    this.target = target;
    this.hidden = hidden;
    this.channel = channel;
  }

  static PartialFile of(VolumeId id, Path target) throws IOException {
    Path hidden = hiddenSibling(target);
    return new PartialFile(
        id,
        target,
        hidden,
        FileChannel.open(
            hidden, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode(id)));
  }

  /** A temporary name that is unique among all nodes and that {@link #sweep} recognizes. */
  static Path hiddenSibling(Path target) {
    ProcessHandle me = ProcessHandle.current();
    return target.resolveSibling(
        ".incoming-" + host() + "-" + me.pid() + "-" + started(me) + "-" + COUNT.incrementAndGet());
  }

  /** A backup contains a guest's disks, so like them it must not be world-readable. */
  private static FileAttribute<?> mode(VolumeId id) {
    String mode = id.content() == Content.BACKUP ? "rw-r-----" : "rw-rw-rw-";
    return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
  }

  private static String host() {
    try {
      return ReadLimit.DEFAULT.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    } catch (IOException unknown) {
      return "host";
    }
  }

  private static long started(ProcessHandle process) {
    return process.info().startInstant().map(start -> start.getEpochSecond()).orElse(0L);
  }

  /** Removes this host's files whose writing process has exited. */
  static void sweep(Path directory) throws IOException {
    sweep(directory, _ -> true);
  }

  /**
   * As {@link #sweep(Path)}, and this process's files too.
   *
   * @param inUse which of those stay
   */
  static void sweep(Path directory, Predicate<Path> inUse) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, ".incoming-*")) {
      for (Path file : files) {
        Matcher name = HIDDEN.matcher(String.valueOf(file.getFileName()));
        if (name.matches()
            && name.group(1).equals(host())
            && (!isWritten(name) || (isOwn(name) && !inUse.test(file)))) {
          Files.deleteIfExists(file);
        }
      }
    } catch (NoSuchFileException | NotDirectoryException none) {
      // No file was ever received.
    }
  }

  private static boolean isOwn(Matcher name) {
    return Long.parseLong(name.group(2)) == ProcessHandle.current().pid();
  }

  private static boolean isWritten(Matcher name) {
    return ProcessHandle.of(Long.parseLong(name.group(2)))
        .filter(process -> started(process) == Long.parseLong(name.group(3)))
        .isPresent();
  }

  /** The file's final volume id. */
  public VolumeId id() {
    return id;
  }

  /** Whether {@link #keep} would replace an existing file. */
  public boolean replaces() {
    return Files.exists(target);
  }

  /** The temporary path, for programs that inspect the file. */
  public Path path() {
    return hidden;
  }

  public OutputStream out() {
    return Channels.newOutputStream(channel);
  }

  /** Flushes all written data to disk. */
  public void sync() throws IOException {
    channel.force(true);
  }

  /**
   * Renames the complete file to its final name; call {@link #sync} first.
   *
   * @throws org.quorate.model.InvalidInput if it is an image that refers to another file
   */
  public void keep() throws IOException {
    ImportVolumes.requireSelfContained(id, hidden);
    keepAs(target);
  }

  void keepAs(Path file) throws IOException {
    Files.move(hidden, file, StandardCopyOption.ATOMIC_MOVE);
    Fsync.syncName(file);
  }

  @Override
  public void close() throws IOException {
    try {
      channel.close();
    } finally {
      Files.deleteIfExists(hidden);
    }
  }
}
