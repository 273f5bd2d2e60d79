package org.quorate.fencing.barrier;

import static org.quorate.fencing.barrier.KernelFiles.attribute;
import static org.quorate.fencing.barrier.KernelFiles.entries;
import static org.quorate.fencing.barrier.KernelFiles.name;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.quorate.containment.hold.WriteRoute;
import org.quorate.fencing.barrier.Traffic.Flow;
import org.quorate.linux.process.MountEntry;
import org.quorate.model.io.ErrorText;

/**
 * Follows a route down to the network clients that send its writes. It reads only /proc and sysfs,
 * so it never waits for a storage.
 */
final class RouteResolver {
  private final Path root;
  private final StorageClients clients;

  /**
   * @param root the parent of {@code proc} and {@code sys}
   */
  RouteResolver(Path root) {
    this.root = root;
    this.clients = new StorageClients(root);
  }

  /**
   * @throws IOException if a write could leave the host in any other way
   */
  Set<Traffic> resolve(WriteRoute route) throws IOException {
    try {
      return switch (route) {
        case WriteRoute.Connection(var local, var peer) -> Set.of(Flow.of(local, peer));
        case WriteRoute.FileSystem(String number) -> fileSystem(number, List.of());
        case WriteRoute.Device(String number) -> device(blockDevice(number), List.of());
      };
    } catch (IllegalArgumentException unexpected) {
      throw new IOException(
          "cannot read the storage's address: " + ErrorText.describe(unexpected), unexpected);
    }
  }

  private Set<Traffic> fileSystem(String number, List<Path> above) throws IOException {
    if (Files.exists(blockDevice(number))) {
      return device(blockDevice(number), above);
    }
    MountEntry mount =
        mounts().stream()
            .filter(one -> one.number().equals(number))
            .findFirst()
            .orElseThrow(() -> new IOException("file system " + number + " is not mounted"));
    return clients.ofMount(mount);
  }

  /**
   * @param above the devices that have led here
   */
  private Set<Traffic> device(Path link, List<Path> above) throws IOException {
    if (!Files.exists(link)) {
      throw new IOException("block device " + name(link) + " does not exist");
    }
    Path real = link.toRealPath();
    Path disk = Files.exists(real.resolve("partition")) ? real.resolve("..").normalize() : real;
    if (above.contains(disk)) {
      throw new IOException("a mount hides the backing file of '" + name(disk) + "'");
    }
    List<Path> stack = Stream.concat(above.stream(), Stream.of(disk)).toList();
    Set<Traffic> traffic = new HashSet<>();
    if (name(disk).matches("loop[0-9]+")) {
      for (MountEntry mount : mountsOf(attribute(disk, "loop/backing_file"))) {
        traffic.addAll(fileSystem(mount.number(), stack));
      }
    } else if (name(disk).matches("dm-[0-9]+|md.+")) {
      for (Path slave : entries(disk.resolve("slaves"), "*")) {
        traffic.addAll(device(slave, stack));
      }
    } else {
      traffic.addAll(clients.ofDisk(disk));
    }
    if (traffic.isEmpty()) {
      throw new IOException("block device '" + name(disk) + "' has no known path to its storage");
    }
    return traffic;
  }

  /** The mounts at the deepest mount point above a file; it may be open in a covered one. */
  private List<MountEntry> mountsOf(String file) throws IOException {
    List<MountEntry> above =
        mounts().stream()
            .filter(mount ->
                !file.isEmpty()
                    && (mount.point().equals("/") || (file + "/").startsWith(mount.point() + "/")))
            .filter(mount -> !mount.type().equals("autofs"))
            .toList();
    int deepest = above.stream().mapToInt(mount -> mount.point().length()).max().orElse(0);
    return above.stream().filter(mount -> mount.point().length() == deepest).toList();
  }

  private List<MountEntry> mounts() throws IOException {
    return MountEntry.of(root.resolve("proc/self"));
  }

  private Path blockDevice(String number) {
    return root.resolve("sys/dev/block").resolve(number);
  }
}
