package org.quorate.storage.usage;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.quorate.model.InvalidInput;
import org.quorate.model.io.ErrorText;
import org.quorate.storage.DirectoryLayout;
import org.quorate.storage.StorageConfig;
import org.quorate.storage.StorageDefinition;
import org.quorate.storage.VolumeId;
import org.quorate.storage.block.ProgramRunner;
import org.quorate.storage.ceph.CephClient;
import org.quorate.storage.directory.DirectoryStorage;

/**
 * Checks whether two names refer to the same data on this node. Disabled storages are included,
 * since their guests still need their volumes.
 */
public final class Aliases {
  private final StorageConfig config;
  private final Host host;

  /** The places that have responded; each is asked once. */
  private final Set<Path> responsive = ConcurrentHashMap.newKeySet();

  /** The host operations that the check needs. */
  public interface Host {
    /** Mounts the storage if this node can use it. */
    void mount(StorageDefinition storage) throws IOException;

    /** Whether the path's file system responds within seconds. */
    boolean responds(Path path) throws IOException;

    /** How the storage's Ceph cluster is reached. */
    CephClient ceph(StorageDefinition storage) throws IOException;

    ProgramRunner programs();
  }

  public Aliases(StorageConfig config, Host host) {
    this.config = config;
    this.host = host;
  }

  /** Whether both ids are one volume. */
  public boolean same(VolumeId volume, VolumeId other) throws IOException {
    if (volume.isSameAs(other)) {
      return true;
    }
    StorageDefinition storage = config.storage(volume.storage()).orElse(null);
    StorageDefinition otherStorage = config.storage(other.storage()).orElse(null);
    boolean sameName = fileName(volume).equals(fileName(other));
    if (storage == null || otherStorage == null) {
      // Nothing shows that a storage whose section is invalid is another place.
      return sameName && config.skipped().containsKey(other.storage().value());
    }
    if (!otherStorage.isDirectory()) {
      return sameName && samePool(storage, otherStorage);
    }
    if (isMount(otherStorage) && !storage.equals(otherStorage)) {
      // An unreachable server blocks every access, so it is queried only for a likely alias.
      if (!sameName) {
        return false;
      }
      if (sameExport(storage, volume, otherStorage, other)
          || hangsAlone(otherStorage.directory(), storage)) {
        return true;
      }
      try {
        host.mount(otherStorage);
      } catch (IOException | InvalidInput unreachable) {
        return false; // the volume's own storage is reachable, so this is another one
      }
    }
    Optional<Path> file = file(otherStorage, other);
    if (file.isEmpty()) {
      return false;
    }
    return !storage.equals(otherStorage) && hangsAlone(otherStorage.directory(), storage)
        ? sameName
        : isAt(volume, storage, file.get());
  }

  /**
   * Whether another place hangs although the volume's own storage works. Names decide then: it may
   * still be a second mount of the same directory.
   */
  private boolean hangsAlone(Path other, StorageDefinition own) throws IOException {
    if (responsive.contains(other) || host.responds(other)) {
      responsive.add(other);
      return false;
    }
    // Asked again, in case both have just recovered together.
    return (!own.isDirectory() || host.responds(own.directory())) && !host.responds(other);
  }

  /** Whether an absolute path is the volume's file or device, or a partition of it. */
  public boolean same(VolumeId volume, Path path) throws IOException {
    StorageDefinition storage = config.storage(volume.storage()).orElse(null);
    if (storage == null) {
      return false;
    }
    return hangsAlone(path, storage)
        ? path.toString().contains(fileName(volume))
        : isAt(volume, storage, path);
  }

  private static boolean isAt(VolumeId volume, StorageDefinition storage, Path path)
      throws IOException {
    if (storage.isDirectory()) {
      Optional<Path> file = file(storage, volume);
      return file.isPresent()
          && ((volume.isSubvolume() && path.normalize().startsWith(file.get()))
              || SameFile.test(file.get(), path));
    }
    // An inactive volume has no device node, so the names are compared as well.
    String link = Files.isSymbolicLink(path) ? linkTarget(path) : "";
    for (String device : devices(storage, fileName(volume))) {
      Pattern name = Pattern.compile(Pattern.quote(device) + "(-part[0-9]+|p[0-9]+)?");
      if (name.matcher(path.normalize().toString()).matches()
          || name.matcher(link).matches()
          || SameFile.test(Path.of(device), path)) {
        return true;
      }
    }
    return false;
  }

  private static String linkTarget(Path link) throws IOException {
    return link.resolveSibling(Files.readSymbolicLink(link)).normalize().toString();
  }

  /** The names that udev gives a volume's device. */
  private static List<String> devices(StorageDefinition storage, String name) {
    String pool = pool(storage);
    return switch (storage.type()) {
      case "lvm", "lvmthin" -> {
        String mapped = pool.replace("-", "--") + "-" + name.replace("-", "--");
        yield List.of(
            "/dev/" + pool + "/" + name,
            "/dev/mapper/" + mapped,
            "/dev/disk/by-id/dm-name-" + mapped);
      }
      case "zfspool" -> List.of("/dev/zvol/" + pool + "/" + name);
      case "rbd" -> List.of("/dev/rbd/" + pool + "/" + name);
      default -> List.of();
    };
  }

  /** The volume group, ZFS dataset, or Ceph pool with its namespace; empty for other types. */
  private static String pool(StorageDefinition storage) {
    return switch (storage.type()) {
      case "lvm", "lvmthin" -> storage.option("vgname").orElse("");
      case "zfspool" -> storage.option("pool").orElse("").replaceFirst("/+$", "");
      case "rbd" ->
          storage.option("pool").orElse("rbd")
              + storage.option("namespace").map(namespace -> "/" + namespace).orElse("");
      default -> "";
    };
  }

  private boolean samePool(StorageDefinition storage, StorageDefinition other) throws IOException {
    List<String> devices = devices(storage, "any");
    return !devices.isEmpty()
        && devices.equals(devices(other, "any"))
        && (!storage.type().equals("rbd") || sameCeph(storage, other));
  }

  /** Monitors can be listed in many ways; only the cluster's fsid identifies it. */
  private boolean sameCeph(StorageDefinition storage, StorageDefinition other) throws IOException {
    return (storage.option("monhost").isPresent()
            && storage.option("monhost").equals(other.option("monhost")))
        || fsid(storage).equals(fsid(other));
  }

  private String fsid(StorageDefinition storage) throws IOException {
    try {
      CephClient client = host.ceph(storage);
      return host.programs()
          .run(List.of("ceph", "--conf", client.config().toString(), "--id", client.user(), "fsid"))
          .strip();
    } catch (IOException | InvalidInput unreachable) {
      throw new IOException(
          "cannot determine whether storage '"
              + storage.id()
              + "' is the same Ceph pool as another storage: "
              + ErrorText.describe(unreachable),
          unreachable);
    }
  }

  private static boolean isMount(StorageDefinition storage) {
    return storage.isNetworkFileSystem()
        || (storage.option("is_mountpoint").isPresent() && storage.flag("is_mountpoint", true));
  }

  /** For NFS exports, which a node without NFS in its kernel uses without mounting them. */
  private static boolean sameExport(
      StorageDefinition storage, VolumeId volume, StorageDefinition otherStorage, VolumeId other) {
    Optional<Path> exported = exported(storage, volume);
    return exported.isPresent()
        && exported.equals(exported(otherStorage, other))
        && sameServer(storage.needed("server"), otherStorage.needed("server"));
  }

  private static Optional<Path> exported(StorageDefinition storage, VolumeId volume) {
    if (!storage.type().equals("nfs") || storage.option("server").isEmpty()) {
      return Optional.empty();
    }
    try {
      DirectoryLayout layout = DirectoryLayout.with(storage.option("content-dirs").orElse(""));
      return Optional.of(Path.of(storage.needed("export"), layout.path(volume)).normalize());
    } catch (InvalidInput noPlace) {
      return Optional.empty();
    }
  }

  private static boolean sameServer(String server, String other) {
    try {
      return server.equalsIgnoreCase(other)
          || !Collections.disjoint(
              List.of(InetAddress.getAllByName(server)), List.of(InetAddress.getAllByName(other)));
    } catch (UnknownHostException unresolved) {
      return true; // the same export path, and nothing shows that the servers differ
    }
  }

  private static Optional<Path> file(StorageDefinition storage, VolumeId volume) {
    try {
      return Optional.of(new DirectoryStorage(storage).path(volume));
    } catch (InvalidInput noPlace) {
      return Optional.empty();
    }
  }

  private static String fileName(VolumeId volume) {
    return volume.name().substring(volume.name().lastIndexOf('/') + 1);
  }
}
