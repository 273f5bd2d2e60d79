package org.quorate.model.writes;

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
import org.quorate.model.io.ReadLimit;
import org.quorate.model.process.HostProcess;

/**
 * A line of proc_pid_mountinfo(5).
 *
 * @param number the file system's {@code MAJOR:MINOR}
 * @param root the directory of the file system that is mounted
 */
record MountEntry(int id, String number, String root, String point, String type) {
  private static final Pattern ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /** The mounts that a process sees. No file system is accessed. */
  static List<MountEntry> of(Path process) throws IOException {
    byte[] table = ReadLimit.mebibytes(32).readBytes(process.resolve("mountinfo"));
    return new String(table, StandardCharsets.UTF_8).lines().map(MountEntry::parse).toList();
  }

  static MountEntry parse(String line) {
    List<String> fields = List.of(line.split(" "));
    return new MountEntry(
        Integer.parseInt(fields.get(0)),
        fields.get(2),
        unescaped(fields.get(3)),
        unescaped(fields.get(4)),
        fields.get(fields.indexOf("-") + 1));
  }

  private static String unescaped(String field) {
    return ESCAPE
        .matcher(field)
        .replaceAll(
            code ->
                Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8))));
  }

  /** The mounts of a file system in all namespaces, with points that this process can open. */
  static List<MountEntry> everywhere(String number) throws IOException {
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
    return new MountEntry(id, number, root, prefix + point, type);
  }

  /** The path within the file system of a file below this mount. */
  String inside(String path) {
    return rebased(path, point, root).orElse(path);
  }

  /** The reverse of {@link #inside}; empty if the file is outside the mounted directory. */
  Optional<String> outside(String inside) {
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
