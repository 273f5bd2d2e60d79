package org.quorate.linux.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.quorate.model.io.ReadLimit;

/**
 * A line of proc_pid_mountinfo(5).
 *
 * @param number the file system's {@code MAJOR:MINOR}
 * @param root the directory of the file system that is mounted
 * @param receives whether mounts propagate to it from a master
 * @param options those of the superblock
 */
public record MountEntry(
    int id,
    String number,
    String root,
    String point,
    boolean receives,
    String type,
    List<String> options) {
  private static final int OPTIONAL_FIELDS = 6;
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private static final Set<String> LOCAL_TYPES =
      Set.of(
          "ext2",
          "ext3",
          "ext4",
          "xfs",
          "btrfs",
          "zfs",
          "f2fs",
          "bcachefs",
          "overlay",
          "tmpfs",
          "devtmpfs",
          "devpts",
          "proc",
          "sysfs",
          "ramfs",
          "rootfs",
          "hugetlbfs");

  /** Whether only one kernel at a time mounts a file system of this type. */
  public static boolean isLocal(String type) {
    return LOCAL_TYPES.contains(type);
  }

  /** The mounts that a process sees. No file system is accessed. */
  public static List<MountEntry> of(Path process) throws IOException {
    return read(process.resolve("mountinfo"));
  }

  /** Whether the table lists a mount at this path, which has no symbolic links. */
  public static boolean isListed(Path table, Path point) throws IOException {
    return read(table).stream().anyMatch(mount -> mount.point.equals(point.toString()));
  }

  /** Reads a mountinfo file. Containers choose names that need not be UTF-8. */
  public static List<MountEntry> read(Path file) throws IOException {
    byte[] table = ReadLimit.mebibytes(32).readBytes(file);
    return Stream.of(
            new String(table, StandardCharsets.UTF_8).split("\n")) // a name may contain a CR
        .filter(line -> !line.isEmpty())
        .map(MountEntry::parse)
        .toList();
  }

  private static MountEntry parse(String line) {
    List<String> fields = List.of(line.split(" "));
    int separator = fields.indexOf("-");
    return new MountEntry(
        Integer.parseInt(fields.get(0)),
        fields.get(2),
        unescaped(fields.get(3)),
        unescaped(fields.get(4)),
        fields.subList(OPTIONAL_FIELDS, separator).stream()
            .anyMatch(tag -> tag.startsWith("master:")),
        fields.get(separator + 1),
        List.of(fields.getLast().split(",")));
  }

  /** Decodes the octal escapes that the kernel writes in its mount tables. */
  public static String unescaped(String field) {
    return ESCAPE
        .matcher(field)
        .replaceAll(code ->
            Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }

  /** The mounts of a file system in all namespaces, with points that this process can open. */
  public static List<MountEntry> everywhere(String number) throws IOException {
    List<MountEntry> found = new ArrayList<>();
    Set<Path> namespaces = new HashSet<>();
    for (long pid : HostProcess.all()) {
      Path process = HostProcess.of(pid).directory();
      try {
        if (namespaces.add(Files.readSymbolicLink(process.resolve("ns/mnt")))) {
          of(process).stream()
              .filter(mount -> mount.number.equals(number))
              .forEach(mount -> found.add(mount.below(process + "/root")));
        }
      } catch (IOException exited) {
        // A mount that is missed only delays the proof.
      }
    }
    return found;
  }

  private MountEntry below(String prefix) {
    return new MountEntry(id, number, root, prefix + point, receives, type, options);
  }

  /** The path within the file system of a file below this mount. */
  public String inside(String path) {
    return rebased(path, point, root).orElse(path);
  }

  /** The reverse of {@link #inside}; empty if the file is outside the mounted directory. */
  public Optional<String> outside(String inside) {
    return rebased(inside, root, point);
  }

  private static Optional<String> rebased(String path, String from, String to) {
    if (path.equals(from)) {
      return Optional.of(to);
    }
    return path.startsWith(slashed(from))
        ? Optional.of(slashed(to) + path.substring(slashed(from).length()))
        : Optional.empty();
  }

  private static String slashed(String directory) {
    return directory.endsWith("/") ? directory : directory + "/";
  }
}
