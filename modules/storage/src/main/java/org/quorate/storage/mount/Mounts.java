package org.quorate.storage.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.quorate.linux.process.MountEntry;
import org.quorate.model.Message;
import org.quorate.model.config.CephConfig;
import org.quorate.model.config.Flag;
import org.quorate.model.config.StorageTrait;
import org.quorate.model.io.ErrorText;
import org.quorate.model.io.ReadLimit;
import org.quorate.storage.Content;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.StorageUnavailable;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.ceph.CephClient;

/** Mounts the network file systems that storage.cfg names, when they are needed. */
public final class Mounts {
  private final ProgramRunner programs;
  private final Path mountInfo;
  private final Path secrets;
  private final Path run;
  private final ExpectedMounts expected;

  /**
   * The mount points of network file systems used since this process started, until they are
   * released.
   */
  private final Set<Path> used = ConcurrentHashMap.newKeySet();

  /**
   * @param mountInfo normally {@code /proc/self/mountinfo}
   * @param secrets normally {@code /etc/pve/priv}
   * @param run normally {@link CephClient#DIRECTORY}
   */
  public Mounts(
      ProgramRunner programs, Path mountInfo, Path secrets, Path run, ExpectedMounts expected) {
    this.expected = expected;
    this.run = run;
    this.programs = programs;
    this.mountInfo = mountInfo;
    this.secrets = secrets;
  }

  /**
   * Ensures that the storage's directory is available.
   *
   * @throws IOException when it cannot be mounted
   */
  public void require(StorageDefinition storage) throws IOException {
    List<String> source = source(storage);
    if (source.isEmpty()) {
      Optional<Path> point = mountPoint(storage);
      if (point.isPresent() && !isMounted(point.get())) {
        throw new StorageUnavailable(
            storage.id(),
            Message.of("storage.not-mounted", "nothing is mounted at '{path}'", point.get()));
      }
      expected.require(storage.id(), List.of(storage.directory()));
      return;
    }
    Path directory = storage.directory();
    if (directory.startsWith(StorageDefinition.MOUNTS)
        || !isMounted(directory)) { // else it may be the administrator's mount
      used.add(directory);
    }
    if (isMounted(directory)) {
      return;
    }
    Files.createDirectories(directory);
    List<String> argv = new ArrayList<>(List.of("mount", "-t"));
    argv.addAll(source);
    argv.add(directory.toString());
    try {
      programs.run(argv);
    } catch (IOException failed) {
      if (!isMounted(directory)) { // a concurrent call may have mounted it first
        throw new IOException(
            "storage '" + storage.id() + "': " + ErrorText.describe(failed), failed);
      }
    }
  }

  /**
   * As {@link #require(StorageDefinition)}, also for the directories of some content types, each of
   * which may be a mount point.
   */
  public void require(StorageDefinition storage, Predicate<Content> used) throws IOException {
    require(storage);
    if (!storage.isNetworkFileSystem() && !storage.has(StorageTrait.DEDUPLICATED)) {
      expected.require(storage.id(), directories(storage, used));
    }
  }

  /** Accepts that the storage's data is no longer on the file systems that are not mounted. */
  public void forget(StorageDefinition storage) throws IOException {
    expected.forget(directories(storage, _ -> true));
  }

  private static List<Path> directories(StorageDefinition storage, Predicate<Content> used) {
    DirectoryLayout layout = DirectoryLayout.with(storage.option("content-dirs").orElse(""));
    return Stream.of(Content.values())
        .filter(used)
        .map(content -> storage.directory().resolve(layout.directory(content)))
        .toList();
  }

  /** {@code is_mountpoint} is a boolean for the storage's own path, or a path (pvesm(1)). */
  private static Optional<Path> mountPoint(StorageDefinition storage) {
    return storage
        .option("is_mountpoint")
        .filter(value -> Flag.parse(value).orElse(true))
        .map(value -> value.startsWith("/") ? Path.of(value).normalize() : storage.directory());
  }

  /**
   * Unmounts what no storage of this node needs any more. A busy mount stays until a later call.
   *
   * @param needed the directories of the node's storages
   */
  public void release(List<Path> needed) {
    for (Path directory : used) {
      try {
        if (isObsolete(directory, needed)) {
          if (isMounted(directory)) {
            programs.run(List.of("umount", directory.toString()));
          }
          used.remove(directory);
        }
      } catch (IOException busy) {
        continue;
      }
    }
  }

  /** Whether {@link #release} has work. */
  public boolean hasObsolete(List<Path> needed) {
    return used.stream().anyMatch(directory -> isObsolete(directory, needed));
  }

  private static boolean isObsolete(Path directory, List<Path> needed) {
    return needed.stream().noneMatch(other -> other.startsWith(directory));
  }

  /** The type, options and source for mount(8); empty for a directory of the host. */
  private List<String> source(StorageDefinition storage) throws IOException {
    String options = storage.option("options").orElse("");
    return switch (storage.type()) {
      case "nfs" ->
          words("nfs", options, host(storage.needed("server")) + ":" + storage.needed("export"));
      case "cifs" -> {
        Path credentials = secrets.resolve("storage").resolve(storage.id() + ".pw");
        String who =
            Files.exists(credentials)
                ? "credentials="
                    + credentials
                    + storage.option("username").map(user -> ",username=" + user).orElse("")
                : "guest";
        String domain = storage.option("domain").map(name -> ",domain=" + name).orElse("");
        String version = storage.option("smbversion").map(v -> ",vers=" + v).orElse("");
        // Such servers enforce byte-range locks, which blocks writes to the bytes of QEMU's own
        // image lock.
        String locks = ",nobrl";
        yield words(
            "cifs",
            who + domain + version + locks + (options.isEmpty() ? "" : "," + options),
            "//"
                + storage.needed("server")
                + "/"
                + storage.needed("share")
                + storage.option("subdir").orElse(""));
      }
      case "cephfs" -> ceph(storage, options);
      default -> List.of();
    };
  }

  /** Source: mount.ceph(8) and mount.fuse.ceph(8). */
  private List<String> ceph(StorageDefinition storage, String more) throws IOException {
    CephClient client = CephClient.of(storage, secrets.resolveSibling(""), run);
    Path key = secrets.resolve("ceph").resolve(storage.id() + ".secret");
    Optional<String> name = storage.option("fs-name");
    String subdirectory = storage.option("subdir").orElse("/");
    List<String> options = new ArrayList<>();
    if (storage.flag("fuse", false)) {
      options.add("ceph.id=" + client.user());
      options.add("ceph.conf=" + client.config());
      if (Files.exists(key)) {
        options.add("ceph.keyfile=" + key);
      }
      options.add("ceph.client_mountpoint=" + subdirectory);
      name.ifPresent(one -> options.add("ceph.client_fs=" + one));
      return words("fuse.ceph", joined(options, more), "none");
    }
    options.add("name=" + client.user());
    options.add("secretfile=" + key);
    name.ifPresent(one -> options.add("mds_namespace=" + one));
    String monitors =
        CephConfig.parse(ReadLimit.DEFAULT.readString(client.config()))
            .global("mon_host")
            .orElse("");
    return words("ceph", joined(options, more), CephClient.monitors(monitors) + ":" + subdirectory);
  }

  private static String joined(List<String> options, String more) {
    return String.join(",", options) + (more.isEmpty() ? "" : "," + more);
  }

  private static String host(String server) {
    return server.contains(":") ? "[" + server + "]" : server;
  }

  private static List<String> words(String type, String options, String source) {
    return options.isEmpty() ? List.of(type, source) : List.of(type, "-o", options, source);
  }

  /** Whether a file system is mounted at exactly this path. */
  public boolean isMounted(Path directory) throws IOException {
    return MountEntry.isListed(mountInfo, directory);
  }
}
