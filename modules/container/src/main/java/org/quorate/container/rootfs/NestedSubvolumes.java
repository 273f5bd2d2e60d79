package org.quorate.container.rootfs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.quorate.container.config.IdMap;
import org.quorate.model.Progress;
import org.quorate.model.Quoted;

/** The btrfs subvolumes that a container has created, which a snapshot lacks. */
public final class NestedSubvolumes {
  /** A subvolume has inode 256, and its empty stub in a snapshot 2 (btrfs-subvolume(8)). */
  private static final String WITH_STUBS = "( -inum 256 -o -inum 2 )";

  /** systemd creates empty ones in most containers, such as {@code /var/lib/machines}. */
  private static final String WITH_FILES = "-inum 256 ! -empty";

  /** Docker creates one for each layer. */
  private static final int MAX_WARNINGS = 100;

  private NestedSubvolumes() {}

  /** Warns of each one that the mounted snapshot of a volume lacks. */
  public static void warn(Path snapshot, Progress progress)
      throws IOException, InterruptedException {
    warn(snapshot, IdMap.PRIVILEGED, "copy the stopped container instead of a snapshot", progress);
  }

  /** Warns of each one in a volume that is mounted by itself. */
  public static void warn(Path root, IdMap ids, String remedy, Progress progress)
      throws IOException, InterruptedException {
    AtomicLong count = new AtomicLong();
    find(
        root,
        ids,
        List.of("./"),
        List.of(),
        WITH_STUBS,
        path -> {
          if (count.incrementAndGet() <= MAX_WARNINGS) {
            progress.warn(
                "skipping the content of the nested btrfs subvolume '%s': %s"
                    .formatted(Quoted.of(TreeFile.text(path)), remedy));
          }
        });
    if (count.get() > MAX_WARNINGS) {
      progress.warn("further nested btrfs subvolumes: " + (count.get() - MAX_WARNINGS));
    }
  }

  /**
   * The container's path of one that is neither empty nor excluded. The volume may be in use.
   *
   * @param mountPath where the container has the volume; empty for its root
   */
  public static Optional<String> withFiles(Path volume, String mountPath, List<String> excludes)
      throws IOException, InterruptedException {
    Exclusions exclusions = new Exclusions(excludes, Arena.ofAuto());
    String prefix = new String(mountPath.getBytes(UTF_8), ISO_8859_1);
    AtomicReference<String> last = new AtomicReference<>();
    find(
        volume,
        IdMap.PRIVILEGED,
        List.of("./"),
        List.of(),
        WITH_FILES,
        path -> {
          if (!exclusions.cover(prefix + path)) {
            last.set(prefix + path);
          }
        });
    return Optional.ofNullable(last.get()).map(TreeFile::text);
  }

  /** Whether a mounted tree has one that is neither empty nor excluded. */
  static boolean anyWithFiles(Path root, IdMap ids, List<String> tops, List<String> excludes)
      throws IOException, InterruptedException {
    AtomicBoolean any = new AtomicBoolean();
    find(root, ids, tops, excludes, WITH_FILES, _ -> any.set(true));
    return any.get();
  }

  /**
   * @param tops where the volumes are mounted, such as {@code ./} and {@code ./PATH/}
   * @param found gets absolute paths, with a character for each byte, on another thread
   */
  private static void find(
      Path root,
      IdMap ids,
      List<String> tops,
      List<String> excludes,
      String test,
      Consumer<String> found)
      throws IOException, InterruptedException {
    TreeCommand tree =
        new TreeCommand(
            root,
            Optional.empty(),
            ids,
            "cannot search for btrfs subvolumes",
            "Try again",
            () -> {});
    List<String> stat = new ArrayList<>(List.of("stat", "--file-system", "--printf=%T %n\\0"));
    stat.addAll(tops);
    List<String> types = new ArrayList<>();
    tree.run(stat, TreeCommand.SURVEYED, line -> types.add(TreeFile.text(line)));
    for (String top : tops.stream().filter(top -> types.contains("btrfs " + top)).toList()) {
      tree.run(
          TreeCommand.find(top, excludes, "-xdev -type d " + test + " -print0"),
          TreeCommand.SURVEYED,
          record -> {
            if (!tops.contains(TreeFile.text(record) + "/")) {
              found.accept(record.substring(1));
            }
          });
    }
  }
}
