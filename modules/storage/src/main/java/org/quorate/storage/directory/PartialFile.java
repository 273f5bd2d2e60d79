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
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.Content;
import org.quorate.storage.VolumeId;
import org.quorate.storage.image.ImportVolumes;

/**
 * A file that is being taken in. It has a hidden name until it is whole, and is gone when this is
 * closed before; a daemon that died leaves one that the next {@link #sweep} finds.
 */
public final class PartialFile implements Closeable {
  /** Names the writer: one whose process is gone writes no more. */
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
    ProcessHandle me = ProcessHandle.current();
    Path hidden =
        target.resolveSibling(
            ".incoming-"
                + host()
                + "-"
                + me.pid()
                + "-"
                + started(me)
                + "-"
                + COUNT.incrementAndGet());
    return new PartialFile(
        id,
        target,
        hidden,
        FileChannel.open(
            hidden, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), mode(id)));
  }

  /** A backup holds a guest's disks, and like them is not for every account of the host. */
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

  /** Removes this host's files whose writers are gone. */
  static void sweep(Path directory) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, ".incoming-*")) {
      for (Path file : files) {
        Matcher name = HIDDEN.matcher(String.valueOf(file.getFileName()));
        if (name.matches() && name.group(1).equals(host()) && !isWritten(name)) {
          Files.deleteIfExists(file);
        }
      }
    } catch (NoSuchFileException | NotDirectoryException none) {
      // Nothing was ever taken in.
    }
  }

  private static boolean isWritten(Matcher name) {
    return ProcessHandle.of(Long.parseLong(name.group(2)))
        .filter(process -> started(process) == Long.parseLong(name.group(3)))
        .isPresent();
  }

  /** What it will be called. */
  public VolumeId id() {
    return id;
  }

  /** Whether there is a file of that name, which {@link #keep} would replace. */
  public boolean replaces() {
    return Files.exists(target);
  }

  /** Where it is until then, for programs that look at it. */
  public Path path() {
    return hidden;
  }

  public OutputStream out() {
    return Channels.newOutputStream(channel);
  }

  /** Returns when all that was written is on the disk. */
  public void sync() throws IOException {
    channel.force(true);
  }

  /**
   * It is whole and {@link #sync} was called: it has its name from now on.
   *
   * @throws org.quorate.model.InvalidInput if it is an image that refers to another file
   */
  public void keep() throws IOException {
    ImportVolumes.requireSelfContained(id, hidden);
    Files.move(hidden, target, StandardCopyOption.ATOMIC_MOVE);
    Fsync.syncName(target);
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
