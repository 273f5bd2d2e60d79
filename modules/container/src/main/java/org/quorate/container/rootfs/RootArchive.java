package org.quorate.container.rootfs;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.quorate.blocks.compression.StreamProcess;
import org.quorate.container.config.ContainerConfig;
import org.quorate.container.config.IdMap;
import org.quorate.container.config.MountPoint;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;

/**
 * Packs and unpacks a container's tree as a tar archive, with the IDs that the container sees.
 * Archives stream through the daemon, which enforces the limits; {@link ConfinedTar} touches the
 * files. After a failure, the caller frees the partly filled volumes.
 */
public final class RootArchive {

  /** tar's exit code when a file changed while it was read, and when a file failed. */
  private static final int CHANGED = 1;

  private static final int FAILED = 2;

  private static final int BUFFER_BYTES = 64 << 10;

  private RootArchive() {}

  /** Reads a whole archive and throws if {@link #unpack} would refuse it, but writes nothing. */
  public static void check(Path archive, UnpackOptions options) throws IOException {
    try (InputStream in = Files.newInputStream(archive);
        TarReader entries = new TarReader(in, new ArchiveBudget(options))) {
      for (Optional<TarEntry> next = entries.next(); next.isPresent(); next = entries.next()) {
        requireInside(next.get());
      }
    }
  }

  /** Unpacks a file, which may be compressed by gzip, xz, zstd, bzip2 or lzop. */
  public static void unpack(
      Path archive, Path root, ContainerConfig config, UnpackOptions options, Progress progress)
      throws IOException, InterruptedException {
    try (InputStream in = Files.newInputStream(archive)) {
      unpack(in, root, config, options, progress);
    }
  }

  /** Unpacks a stream. It is read to its end, and data after tar's end marker is ignored. */
  public static void unpack(
      InputStream archive,
      Path root,
      ContainerConfig config,
      UnpackOptions options,
      Progress progress)
      throws IOException, InterruptedException {
    try (TarReader entries = new TarReader(archive, new ArchiveBudget(options))) {
      unpack(entries, _ -> true, root, config, options, progress);
    }
  }

  /** Unpacks the selected entries. */
  public static void unpack(
      TarReader entries,
      Predicate<TarEntry> selected,
      Path root,
      ContainerConfig config,
      UnpackOptions options,
      Progress progress)
      throws IOException, InterruptedException {
    requireOnlyVolumes(root, config);
    extract(
        entries,
        entry -> selected.test(entry) && !isSkipped(entry.path(), options),
        root,
        config.idMap(),
        options,
        progress);
  }

  /** Unpacks all of a stream into one volume that is mounted by itself. */
  public static void unpackVolume(InputStream archive, Path root, IdMap ids, Progress progress)
      throws IOException, InterruptedException {
    try (TarReader entries = new TarReader(archive, new ArchiveBudget(UnpackOptions.BACKUP))) {
      extract(entries, _ -> true, root, ids, UnpackOptions.BACKUP, progress);
    }
  }

  private static void extract(
      TarReader entries,
      Predicate<TarEntry> selected,
      Path root,
      IdMap ids,
      UnpackOptions options,
      Progress progress)
      throws IOException, InterruptedException {
    ExtendedAttributes attributes = new ExtendedAttributes(ids, progress);
    List<String> arguments = new ArrayList<>(attributes.unpackOptions());
    arguments.addAll(
        List.of(
            "--extract",
            "--preserve-permissions",
            "--same-owner",
            "--warning=no-timestamp",
            "--warning=no-unknown-keyword"));
    try (StreamProcess tar = ConfinedTar.start(root, ids, arguments)) {
      OutputStream toTar = inputOf(tar);
      ArchiveAcls acls = new ArchiveAcls(ids, progress);
      long devices = 0;
      for (Optional<TarEntry> next = entries.next(); next.isPresent(); next = entries.next()) {
        TarEntry entry = next.get();
        requireInside(entry);
        String path = entry.path();
        if (!selected.test(entry)) {
          continue;
        }
        if (!entry.isDevice() || ids.isIdentity() || entries.isWhiteout()) {
          acls.translate(entries, path);
          entries.attributeNames().forEach(attributes::warnIfSkipped);
          entries.copyTo(toTar);
        } else if (devices++ == 0) {
          progress.warn(skippingDevices(path));
        }
      }
      acls.finish();
      toTar.write(new byte[2 * TarReader.BLOCK]);
      toTar.close();
      int code = tar.await();
      requireRoom(tar);
      if (code != 0 && !(code == FAILED && options.ignoreErrors())) {
        throw new IOException(
            failure("unpack", code, tar)
                + " Check the ID map, or skip such files with --ignore-unpack-errors.");
      }
      report(tar, code, progress);
    }
  }

  /**
   * Writes an uncompressed archive of {@code ./}, and leaves {@code out} open. Nested btrfs
   * subvolumes become directories.
   *
   * @param mountPaths the absolute paths of the mount points to include
   * @param excludes tar's patterns: one that begins with {@code /} or {@code ./} is anchored at the
   *     root. They must name all other mounts, which tar cannot always recognize.
   */
  public static void pack(
      Path root,
      IdMap ids,
      List<String> mountPaths,
      List<String> excludes,
      OutputStream out,
      Progress progress)
      throws IOException, InterruptedException {
    List<String> arguments =
        new ArrayList<>(
            List.of("--create", "--warning=no-file-ignored", "--warning=no-xdev", "--no-unquote"));
    List<String> tops = new ArrayList<>(List.of("./"));
    mountPaths.stream()
        .sorted()
        .forEach(path -> tops.add("./" + path.replaceAll("^[.]?/+|/+$", "") + "/"));
    // To tar, a subvolume is another file system.
    boolean nested = NestedSubvolumes.anyWithFiles(root, ids, tops, excludes);
    if (!nested) {
      arguments.add("--one-file-system");
    }
    arguments.addAll(ExtendedAttributes.packOptions());
    arguments.addAll(List.of("--anchored", "--no-wildcards"));
    tops.forEach(top -> arguments.add("--exclude=" + top + "lost+found"));
    arguments.add("--wildcards");
    for (String pattern : excludes) {
      String relative = pattern.startsWith("/") ? "." + pattern : pattern;
      arguments.add(relative.startsWith("./") ? "--anchored" : "--no-anchored");
      arguments.add("--exclude=" + relative);
    }
    arguments.addAll(nested ? List.of("./") : tops);
    try (StreamProcess tar = ConfinedTar.start(root, ids, arguments)) {
      byte[] buffer = new byte[BUFFER_BYTES];
      for (int count = tar.output().read(buffer); count >= 0; count = tar.output().read(buffer)) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        out.write(buffer, 0, count);
      }
      int code = tar.await();
      // The programs that start tar also exit with 1, but before tar has said anything.
      boolean changed =
          code == CHANGED
              && !tar.messages().isEmpty()
              && tar.messages().stream().allMatch(line -> line.startsWith("tar: "));
      if (code != 0 && !changed) {
        throw new IOException(
            failure("create", code, tar)
                + " Files whose owner is outside the ID map cannot be read: change their owner, or exclude them.");
      }
      report(tar, code, progress);
    }
  }

  static boolean isSkipped(String path, UnpackOptions options) {
    return path.startsWith("/dev/")
        || options.excluded().stream().anyMatch(top -> (path + "/").startsWith(top + "/"));
  }

  static String skippingDevices(String first) {
    return "skipping '%s' and all other device nodes: an unprivileged container cannot have them"
        .formatted(Quoted.of(first));
  }

  /** tar exits with 0 even if it cannot read or set an ACL or an extended attribute. */
  private static void report(StreamProcess tar, int code, Progress progress) {
    for (String message : tar.messages()) {
      if (code == 0 && message.startsWith("tar: Removing leading")) {
        progress.line(message);
      } else {
        progress.warn(message);
      }
    }
  }

  public static void requireInside(TarEntry entry) throws IOException {
    if (entry.leavesRoot()) {
      throw new IOException(
          "the archive is refused: entry '%s' leads out of the root directory with '..'"
              .formatted(Quoted.of(entry.name())));
    }
  }

  private static void requireRoom(StreamProcess tar) throws IOException {
    if (tar.foundVolumeFull()) {
      throw new IOException(
          "cannot unpack the archive: no space is left on the container's volume. Choose a larger size.");
    }
  }

  private static void requireOnlyVolumes(Path root, ContainerConfig config) throws IOException {
    try (GuestRoot files = GuestRoot.open(root, config)) {
      for (MountPoint mount : config.mountPoints()) {
        if (mount.volume().isEmpty() && files.isForeign(mount.path())) {
          throw new IOException(
              "cannot unpack the archive while the host's '%s' is mounted: it could overwrite the host's files"
                  .formatted(mount.key()));
        }
      }
    }
  }

  /** Replaces "broken pipe" by the reason for which tar ended. */
  private static OutputStream inputOf(StreamProcess tar) {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        requireRoom(tar);
        try {
          tar.input().write(bytes, offset, length);
        } catch (IOException ended) {
          try {
            throw new IOException(failure("unpack", tar.await(), tar), ended);
          } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw ended;
          }
        }
      }

      @Override
      public void close() {
        try {
          tar.input().close();
        } catch (IOException ended) {
          // The exit code decides.
        }
      }
    };
  }

  private static String failure(String verb, int code, StreamProcess tar) {
    return "cannot %s the archive (exit code %d): %s."
        .formatted(verb, code, String.join("; ", tar.messages().stream().limit(3).toList()));
  }
}
