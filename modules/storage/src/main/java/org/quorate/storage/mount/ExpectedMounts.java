package org.quorate.storage.mount;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.quorate.linux.process.MountEntry;
import org.quorate.model.Message;
import org.quorate.model.StorageId;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.StorageUnavailable;

/**
 * Keeps data from being written beneath a file system that is not mounted. One is expected where
 * fstab(5) or a mount unit has it, and where this node has seen it, which covers ZFS and mounts by
 * hand. Only local file systems are accessed, so a server that hangs blocks no call.
 */
public final class ExpectedMounts {
  /** Stands for {@code dumpdir} and {@code tmpdir} in the record; it is no valid storage ID. */
  static final String VZDUMP = "(vzdump)";

  /** Precedes a mount point in the record whose device was not that of the root file system. */
  private static final String OTHER_DEVICE = "other-device:";

  /** The kernel's limit, by path_resolution(7). */
  private static final int MAX_LINKS = 40;

  private final Path mountInfo;
  private final Path etc;
  private final Optional<MountRecord> record;

  /**
   * @param mountInfo normally {@code /proc/self/mountinfo}
   * @param etc normally {@code /etc}
   * @param state normally {@code /var/lib/quorate}; empty to remember no mount
   */
  public ExpectedMounts(Path mountInfo, Path etc, Optional<Path> state) {
    this.mountInfo = mountInfo;
    this.etc = etc;
    record = state.map(directory -> new MountRecord(directory.resolve("storage-mounts")));
  }

  /** For this host. */
  public static ExpectedMounts ofHost(Optional<Path> state) {
    return new ExpectedMounts(Path.of("/proc/self/mountinfo"), Path.of("/etc"), state);
  }

  /**
   * Checks directories of a storage, which need not exist, and remembers their mounts.
   *
   * @throws StorageUnavailable if a file system is missing
   */
  public void require(StorageId storage, List<Path> directories) throws IOException {
    Optional<Message> absence =
        absence(
            storage.value(),
            directories,
            Message.of(
                "storage.remedy.forget-mount",
                "run 'pvesm init {storage} --force 1' on this node",
                storage));
    if (absence.isPresent()) {
      throw new StorageUnavailable(storage, absence.get());
    }
  }

  /** Why a backup must not write to a directory that is no storage; empty if it may. */
  public Optional<Message> absence(Path directory) throws IOException {
    return absence(
        VZDUMP,
        List.of(directory),
        Message.of(
            "storage.remedy.edit-mounts",
            "delete its lines from '{file}'",
            record.map(one -> one.file().toString()).orElse("")));
  }

  private Optional<Message> absence(String user, List<Path> directories, Message wayOut)
      throws IOException {
    Table table = table();
    Set<MountRecord.Entry> known = record.isPresent() ? record.get().entries() : Set.of();
    Set<String> remembered =
        known.stream()
            .filter(entry -> user.equals(VZDUMP) || !entry.user().equals(VZDUMP))
            .map(MountRecord.Entry::point)
            .collect(Collectors.toSet());
    Set<Path> inFstab = fstab(table);
    Set<MountRecord.Entry> seen = new HashSet<>();
    for (Path directory : directories) {
      Path real = table.resolved(directory);
      for (Path point : table.unmountedParents(real)) {
        Path unit = etc.resolve("systemd/system").resolve(unitName(point));
        if (inFstab.contains(point)) {
          return Optional.of(declared(point, etc.resolve("fstab")));
        } else if (Files.isRegularFile(unit)) {
          return Optional.of(declared(point, unit));
        } else if (remembered.contains(point.toString())) {
          return Optional.of(gone(point, wayOut));
        }
      }
      for (Path path : List.of(directory.normalize(), real)) { // a link may be on another disk
        for (Path point : table.mountPoint(path).stream().toList()) {
          seen.add(new MountRecord.Entry(user, point.toString()));
          if (!table.isOnRootDevice(point)) {
            seen.add(new MountRecord.Entry(user, OTHER_DEVICE + point));
          } else if (remembered.contains(OTHER_DEVICE + point)) {
            // It is a bind mount that was made while the file system of its source was missing.
            return Optional.of(gone(point, wayOut));
          }
        }
      }
    }
    record.ifPresent(one -> one.add(known, seen));
    return Optional.empty();
  }

  private static Message gone(Path point, Message wayOut) {
    return Message.of(
        "storage.no-longer-mounted",
        "the file system that was mounted at '{path}' is gone: mount it again. If its data was moved on purpose, {remedy}",
        point,
        wayOut);
  }

  private static Message declared(Path point, Path file) {
    return Message.of(
        "storage.awaits-mount",
        "the file system that '{file}' has for '{path}' is not mounted: mount it, or remove it there if it is no longer used",
        file,
        point);
  }

  /** Accepts that these directories are now on the file systems that are mounted. */
  public void forget(List<Path> directories) throws IOException {
    Table table = table();
    Set<String> gone = new HashSet<>();
    for (Path directory : directories) {
      Path real = table.resolved(directory);
      for (Path point : table.unmountedParents(real)) {
        gone.addAll(List.of(point.toString(), OTHER_DEVICE + point));
      }
      for (Path path : List.of(directory.normalize(), real)) {
        table.mountPoint(path).ifPresent(point -> gone.add(OTHER_DEVICE + point));
      }
    }
    if (record.isPresent()) {
      record.get().remove(entry -> gone.contains(entry.point()));
    }
  }

  /** Forgets the mounts of all other storages, so that one that is added again is new. */
  public void retain(Set<String> storages) throws IOException {
    if (record.isPresent()) {
      record.get().remove(entry -> isObsolete(entry, storages));
    }
  }

  /** Whether {@link #retain} has work. */
  public boolean hasOthersThan(Set<String> storages) throws IOException {
    return record.isPresent()
        && record.get().entries().stream().anyMatch(entry -> isObsolete(entry, storages));
  }

  private static boolean isObsolete(MountRecord.Entry entry, Set<String> storages) {
    return !entry.user().equals(VZDUMP) && !storages.contains(entry.user());
  }

  private Set<Path> fstab(Table table) throws IOException {
    Set<Path> points = new HashSet<>();
    String text;
    try {
      text = new String(ReadLimit.DEFAULT.readBytes(etc.resolve("fstab")), UTF_8);
    } catch (NoSuchFileException none) {
      return points;
    }
    for (String line : text.lines().toList()) {
      String[] fields = line.strip().split("\\s+", -1);
      if (fields.length > 1 && !fields[0].startsWith("#") && fields[1].startsWith("/")) {
        try {
          points.add(table.resolved(Path.of(MountEntry.unescaped(fields[1]))));
        } catch (InvalidPathException unencodable) {
          // No storage can have a path below it.
        }
      }
    }
    return points;
  }

  /** As {@code systemd-escape --path --suffix=mount}; see systemd.unit(5). */
  private static String unitName(Path point) {
    StringBuilder name = new StringBuilder();
    for (byte unit : point.toString().substring(1).getBytes(UTF_8)) {
      char letter = (char) (unit & 0xff);
      boolean plain =
          (unit > 0 && Character.isLetterOrDigit(letter))
              || letter == ':'
              || letter == '_'
              || (letter == '.' && !name.isEmpty());
      name.append(letter == '/' ? "-" : plain ? letter : "\\x%02x".formatted(unit));
    }
    return name + ".mount";
  }

  private Table table() throws IOException {
    Map<String, String> types = new HashMap<>();
    Map<String, String> devices = new HashMap<>();
    for (MountEntry mount : MountEntry.read(mountInfo)) {
      types.put(mount.point(), mount.type());
      devices.put(mount.point(), mount.number());
    }
    return new Table(types, devices);
  }

  /**
   * @param types of the file systems, by mount point
   * @param devices their device numbers
   */
  private record Table(Map<String, String> types, Map<String, String> devices) {
    boolean isOnRootDevice(Path point) {
      return Objects.equals(devices.get(point.toString()), devices.get("/"));
    }

    /** The nearest one at or above the path, except the root. */
    Optional<Path> mountPoint(Path path) {
      for (Path point = path;
          point != null && point.getNameCount() > 0;
          point = point.getParent()) {
        if (types.containsKey(point.toString())) {
          return Optional.of(point);
        }
      }
      return Optional.empty();
    }

    /** The path and its parents below its mount point. An automounter mounts them on access. */
    List<Path> unmountedParents(Path path) {
      Optional<Path> mounted = mountPoint(path);
      List<Path> parents = new ArrayList<>();
      if (mounted.filter(point -> "autofs".equals(types.get(point.toString()))).isEmpty()) {
        int depth = mounted.map(Path::getNameCount).orElse(0);
        for (Path one = path; one != null && one.getNameCount() > depth; one = one.getParent()) {
          parents.add(one);
        }
      }
      return parents;
    }

    /** Without the symbolic links that are on local file systems, also dangling ones. */
    Path resolved(Path path) throws IOException {
      Path result = path.normalize();
      int links = 0;
      int depth = 1;
      while (depth <= result.getNameCount() && links < MAX_LINKS) {
        Path prefix = Path.of("/").resolve(result.subpath(0, depth));
        String type = types.get(prefix.toString());
        if (type != null && !MountEntry.isLocal(type)) {
          break;
        } else if (type == null && Files.isSymbolicLink(prefix)) {
          result =
              prefix
                  .resolveSibling(Files.readSymbolicLink(prefix))
                  .resolve(prefix.relativize(result))
                  .normalize();
          links++;
          depth = 1;
        } else {
          depth++;
        }
      }
      return result;
    }
  }
}
