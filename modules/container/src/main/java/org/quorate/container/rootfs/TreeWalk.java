package org.quorate.container.rootfs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.quorate.container.config.IdMap;
import org.quorate.container.rootfs.Descriptor.Status;
import org.quorate.container.rootfs.TreeFile.Kind;
import org.quorate.linux.process.Uninterruptible;
import org.quorate.model.Progress;
import org.quorate.model.io.ErrorText;

/**
 * Visits a container's files in the order of {@link TreeFile#compare}, in bounded memory. Each name
 * is opened relative to its directory's descriptor and no link is followed, so a running container
 * cannot lead the walk out of its volumes.
 */
public final class TreeWalk {
  /** The names that the open directories hold in memory; each may take half of the remainder. */
  private static final int MAX_NAMES = 200_000;

  private static final int MIN_BATCH = 32;
  private static final int MAX_WARNINGS = 100;
  private static final int BUFFER_BYTES = 256 << 10;

  /** What the container sees for an ID outside its map. */
  private static final long NOBODY = 65_534;

  /**
   * What is walked.
   *
   * @param mountPaths where the volumes are mounted; other mounts are not entered
   * @param excludes as for {@link RootArchive#pack}
   * @param scratch a directory for the table of hard links
   */
  public record Scope(
      Path root, IdMap ids, List<String> mountPaths, List<String> excludes, Path scratch) {}

  /** Gets each file but sockets; the source is valid during the call. */
  public interface Visitor {
    void visit(TreeFile file, FileSource source) throws IOException, InterruptedException;
  }

  private record Level(
      Descriptor directory,
      String prefix,
      long mountId,
      boolean isTop,
      SortedNames names,
      int room) {}

  private record Visited(Descriptor file, FileSource source) {}

  private final WalkWatch watch = new WalkWatch();
  private final IdMap ids;
  private final Visitor visitor;
  private final Progress progress;
  private final HardLinks links;
  private final Exclusions exclusions;
  private final MemorySegment buffer;
  private final Set<Long> mounts = new HashSet<>();

  /** The directories that are being read, innermost first. */
  private final Deque<Level> levels = new ArrayDeque<>();

  /** Set while the visitor runs, and after it has failed. */
  private @Nullable Visited visited;

  /** Counts the warnings, including those that are not logged. */
  private long warnings;

  private TreeWalk(Scope scope, Visitor visitor, Progress progress, HardLinks links, Arena arena) {
    this.visitor = visitor;
    this.progress = progress;
    this.links = links;
    ids = scope.ids();
    exclusions = new Exclusions(scope.excludes(), arena);
    buffer = arena.allocate(BUFFER_BYTES);
  }

  /**
   * Walks the tree.
   *
   * @param goOn is run repeatedly on another thread, and throws to end the walk
   */
  public static void run(
      Scope scope, Visitor visitor, Uninterruptible.Action goOn, Progress progress)
      throws IOException, InterruptedException {
    try (Arena arena = Arena.ofConfined();
        HardLinks links = new HardLinks(scope.scratch())) {
      new TreeWalk(scope, visitor, progress, links, arena).walk(scope, goOn);
    }
  }

  private void walk(Scope scope, Uninterruptible.Action goOn)
      throws IOException, InterruptedException {
    findMounts(scope);
    try {
      watch.start(goOn, this::closeDescriptors);
      visit(Descriptor.ofHost(scope.root()), "/");
      while (!levels.isEmpty()) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        Level level = levels.getFirst();
        Optional<String> name = level.names().next();
        if (name.isPresent()) {
          child(level, name.get());
        } else {
          levels.removeFirst().directory().close();
        }
      }
    } finally {
      closeDescriptors();
      watch.close();
    }
    if (warnings > MAX_WARNINGS) {
      progress.warn("further skipped paths: " + (warnings - MAX_WARNINGS));
    }
  }

  private void closeDescriptors() {
    if (visited != null) {
      visited.source().close();
      visited.file().close();
    }
    levels.forEach(level -> level.directory().close());
  }

  private void findMounts(Scope scope) throws IOException {
    try (Descriptor root = Descriptor.ofHost(scope.root())) {
      mounts.add(root.status().mountId());
      for (String path : scope.mountPaths()) {
        try (Descriptor top = root.find(path, true).orElse(null)) {
          if (top != null) {
            mounts.add(top.status().mountId());
          }
        }
      }
    }
  }

  private void child(Level level, String name) throws IOException, InterruptedException {
    String path = level.prefix() + name;
    if ((level.isTop() && name.equals("lost+found")) || exclusions.match(path)) {
      return;
    }
    if (path.length() > TreeFile.MAX_PATH) {
      skip(path, "a path of more than " + TreeFile.MAX_PATH + " bytes cannot be restored");
      return;
    }
    Optional<Descriptor> found =
        level.directory().find(NameBytes.decode(name.getBytes(ISO_8859_1)), false);
    if (found.isPresent()) {
      visit(found.get(), path);
    }
  }

  /** Takes over the descriptor. */
  private void visit(Descriptor file, String path) throws IOException, InterruptedException {
    boolean entered = false;
    try {
      Status status = file.status();
      Optional<Kind> kind = kind(status);
      if (!mounts.contains(status.mountId())) {
        skip(path, "it is a mount that is not a volume of the container");
      } else if (kind.isPresent()) {
        TreeFile described = describe(file, status, kind.get(), path);
        FileSource source = new FileSource(file, status, buffer, watch);
        visited = new Visited(file, source);
        watch.unattended(() -> visitor.visit(described, source));
        visited = null;
        source.close();
        if (status.isDirectory()) {
          enter(file, status, path);
          entered = true;
        }
      }
    } finally {
      if (!entered) {
        file.close();
      }
    }
  }

  private void enter(Descriptor directory, Status status, String path) throws IOException {
    Level parent = levels.peekFirst();
    boolean top = parent == null || parent.mountId() != status.mountId();
    int room = parent == null ? MAX_NAMES : parent.room() - parent.names().held();
    levels.addFirst(
        new Level(
            directory,
            parent == null ? path : path + "/",
            status.mountId(),
            top,
            new SortedNames(directory, Math.max(MIN_BATCH, room / 2)),
            room));
  }

  private TreeFile describe(Descriptor file, Status status, Kind kind, String path)
      throws IOException {
    try {
      requireReadable(status);
      TreeFile own =
          new TreeFile(
              path,
              kind,
              status.mode() & 07777,
              ids.containerUid(status.uid()).orElse(NOBODY),
              ids.containerGid(status.gid()).orElse(NOBODY),
              status.isFile() ? status.size() : 0,
              status.modified(),
              status.isLink() ? file.target(buffer) : "",
              status.major(),
              status.minor(),
              MappedAttributes.read(file, ids, buffer));
      // A link to a file that no restore unpacks would fail.
      boolean linkable =
          status.links() > 1
              && !status.isDirectory()
              && !RootArchive.isSkipped(path, UnpackOptions.BACKUP);
      return linkable
          ? links.earlier(status.fileSystem(), status.inode(), path).map(own::linkedTo).orElse(own)
          : own;
    } catch (IOException failed) {
      throw new IOException(
          "cannot back up '" + TreeFile.shown(path) + "': " + ErrorText.describe(failed), failed);
    }
  }

  /** A backup must not disclose what the container's root cannot read. */
  private void requireReadable(Status status) throws IOException {
    if ((status.isFile() || status.isDirectory()) && ids.containerUid(status.uid()).isEmpty()) {
      int needed = status.isFile() ? 04 : 05;
      int granted =
          status.mode() | (ids.containerGid(status.gid()).isPresent() ? status.mode() >> 3 : 0);
      if ((granted & needed) != needed) {
        throw new IOException("its owner is outside the ID map. Change its owner, or exclude it");
      }
    }
  }

  private static Optional<Kind> kind(Status status) {
    return switch (status.mode() >> 12) { // inode(7)
      case 001 -> Optional.of(Kind.FIFO);
      case 002 -> Optional.of(Kind.CHARACTER_DEVICE);
      case 004 -> Optional.of(Kind.DIRECTORY);
      case 006 -> Optional.of(Kind.BLOCK_DEVICE);
      case 010 -> Optional.of(Kind.FILE);
      case 012 -> Optional.of(Kind.SYMLINK);
      default -> Optional.empty();
    };
  }

  private void skip(String path, String reason) {
    if (++warnings <= MAX_WARNINGS) {
      progress.warn("skipping '" + TreeFile.shown(path) + "': " + reason);
    }
  }
}
